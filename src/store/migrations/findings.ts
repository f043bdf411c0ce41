/** Up to 0.2.0, each checker had a shape of its own in place of `findings`. The input is untrusted, so every shape is validated. */

import { findingOf as findingOfFact, type AppendFact } from '../../../checkers/append-fact.ts';
import type { ViolationExplanation } from '../../../checkers/explanation/explained.ts';
import { findingOf as findingOfExplanation } from '../../../checkers/explanation/finding.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { findingOf as findingOfFailure } from '../../../checkers/linearizability/finding.ts';
import type { Failure } from '../../../checkers/linearizability/verdict.ts';
import { findingsOf } from '../../../checkers/spectrum/findings.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { isObject } from '../../core/json.ts';

type Fields = Readonly<Record<string, unknown>>;

export function earlierFindings(verdict: Verdict): readonly Finding[] {
  const { failures, models, explanations, findings } = verdict as unknown as Fields;
  const failed = listIn(failures).filter(isFailure);
  if (failed.length > 0) return failed.map(withPrefix).map(findingOfFailure);
  if (Array.isArray(models)) {
    const compared = models.filter(isObject).map(({ model, title, explanations: some }) => {
      return { model: String(model), title: String(title), explanations: explained(some) };
    });
    return findingsOf(compared);
  }
  const found = explained(explanations);
  if (found.length > 0) return found.map(findingOfExplanation);
  return listIn(findings).flatMap((one) => (isObject(one) ? ownFinding(one, verdict.reason ?? '') : []));
}

const listIn = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const explained = (list: unknown): readonly ViolationExplanation[] => listIn(list).filter(isExplanation);
const isIndex = (value: unknown): value is number => Number.isSafeInteger(value);

/** A failure of the linearizability checker. */
const isFailure = (value: unknown): value is Failure =>
  isObject(value) &&
  typeof value['invocation'] === 'number' &&
  typeof value['explanation'] === 'string' &&
  Array.isArray(value['states']) &&
  Array.isArray(value['paths']) &&
  isPartOrNone(value['shrunk']);

/** A failure that does not describe its prefix is taken to blame the right operation. */
const withPrefix = (failure: Failure): Failure =>
  isObject(failure.prefix) ? failure : { ...failure, prefix: { smallest: true } as Failure['prefix'] };

/** An explanation from the checkers of causal and weaker models, or of isolation. */
const isExplanation = (value: unknown): value is ViolationExplanation =>
  isObject(value) &&
  typeof value['pattern'] === 'string' &&
  typeof value['headline'] === 'string' &&
  Array.isArray(value['core']) &&
  Array.isArray(value['steps']) &&
  value['steps'].every(
    (step) => isObject(step) && isObject(step['arrow']) && listIn(step['path']).every(isObject) && 'returned' in step,
  ) &&
  (value['legal'] === null || (isObject(value['legal']) && Array.isArray(value['legal']['values']))) &&
  isPartOrNone(value['smallest']);

const isPartOrNone = (value: unknown): boolean =>
  value === null ||
  value === undefined ||
  (isObject(value) && Array.isArray(value['operations']) && Array.isArray(value['positions']));

/**
 * Converts a finding that names its own operations: by `operation`; by `read` and `append`, as the append checker did;
 * or by `reads` and `update`, as the checker of strong eventual consistency did.
 */
function ownFinding(found: Fields, otherwise: string): readonly Finding[] {
  if (isOfList(found)) return [findingOfFact(found)];
  const [earlier, later] = listIn(found['reads']).map((one) => (isObject(one) ? one['read'] : undefined));
  const { kind, reason, key, read = later, append, other = earlier, update, others, operation = read } = found;
  if (!isIndex(operation)) return [];
  return [
    {
      kind: typeof kind === 'string' ? kind : '',
      reason: typeof reason === 'string' ? reason : otherwise,
      operation,
      others: [append, update, other, ...listIn(others)].filter(isIndex),
      ...(typeof key === 'string' && { key }),
    },
  ];
}

const isOfList = (found: Fields): found is Fields & AppendFact =>
  ['duplicate', 'lost', 'unexpected', 'diverged'].includes(String(found['kind'])) &&
  isIndex(found['read']) &&
  (found['key'] === null || typeof found['key'] === 'string') &&
  (found['kind'] === 'diverged'
    ? isIndex(found['other']) && isIndex(found['position'])
    : found['element'] !== undefined);
