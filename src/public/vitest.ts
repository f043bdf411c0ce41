/**
 * `clew/vitest`: the matchers `toBeLinearizable`, `toBeSerializable`, `toBeConsistent` and `toPass`. Importing this module
 * registers them, in a test file or in one of Vitest's `setupFiles`; they are exported, too, for an `expect.extend` of your own.
 *
 * @example
 * import 'clew/vitest';
 *
 * expect(history).toBeLinearizable('register');
 * expect('store/latest/history.jsonl').toBeLinearizable('cas-register', { init: 0 });
 * expect(transactions).toBeSerializable();
 * expect(transactions).toBeConsistent('snapshot-isolation');
 * expect('history.edn').toPass('total-queue');
 */

import '../core/require-node.mjs';
import '../check/model-shape.ts';
import { expect } from 'vitest';
import { proofLines, notKnown, type DataVerdict } from '../../checkers/data/data-checker.ts';
import { forDataKind } from '../../checkers/data/recorded.ts';
import { dataKinds, recordingChecker, type DataKindName } from '../workloads/index.ts';
import { isCycleOnLists } from '../../checkers/finding.ts';
import { checkLinearizable, type CheckOptions } from '../../checkers/linearizability/linearizable.ts';
import type { LinearizableVerdict } from '../../checkers/linearizability/verdict.ts';
import { models, type ModelName } from '../../checkers/models/index.ts';
import { type Model, withInit } from '../../checkers/models/model.ts';
import { evidenceLines, findingLines } from '../../checkers/explanation/lines.ts';
import { spectrumModelNamed, spectrumNames } from '../../checkers/spectrum/lattice.ts';
import { checkSpectrum, promising, type SpectrumOptions } from '../../checkers/spectrum/spectrum.ts';
import type { CommittedVersion, KeyAssumption } from '../../checkers/transactions/assumptions.ts';
import type { ReadAnomaly } from '../../checkers/transactions/levels.ts';
import { needingEvidence } from '../../checkers/own-checker.ts';
import { withObjectedLine, runChecker, type Checker, type Valid, type Verdict } from '../../checkers/verdict.ts';
import { messageOf, unknownName, UsageError } from '../core/errors.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { requirePeers } from '../core/peer-packages.ts';
import { localCheckers, objectionsTo, type Violation } from '../history/ambiguity.ts';
import type { HistoryColumns } from '../history/columns.ts';
import { historyWithNodes, linesOf, wholeHistoryOf } from '../history/history-of.ts';
import type { Json } from '../history/operation.ts';
import type { ReadColumnsOptions } from '../history/read-columns.ts';
import { notUnderstood } from '../history/readers/unread.ts';
import { receivedHistory, withoutInferredInit, type Received } from '../history/received.ts';
import { checkArguments } from '../core/inputs/check.ts';

export type { CheckOptions };

/** Options of the check, options for reading a file or text, and `init`: the initial value, as `withInit` takes it. */
export interface MatcherOptions extends CheckOptions, Omit<ReadColumnsOptions, 'stdin'> {
  readonly init?: Json;
}

interface HistoryMatchers<R> {
  /**
   * Passes if the history is linearizable for `model`: a model, or its name (`npx clew list models`). The history is anything that `clew
   * check` reads, as a path, a file URL, text or bytes; or a list of operations; or columns. A failure shows the operation that fits no
   * order, the states that were possible with the orders that lead to them, and the few operations that fail by themselves.
   *
   * Fails even under `.not` if the check exceeds the budgets in `options` (by default a minute and a gigabyte), or if the value is not a
   * history of the model.
   */
  toBeLinearizable: <State>(model: Model<State> | ModelName, options?: MatcherOptions) => R;
  /** As `toBeConsistent('serializable')`. */
  toBeSerializable: (options?: ConsistencyOptions) => R;
  /**
   * Passes if the history satisfies a consistency model or an isolation level, by any of its names (`npx clew list consistency`). A
   * failure shows the few operations that break it, and why. Takes the same histories as `toBeLinearizable`. Fails even under `.not` if
   * the check is undecided.
   */
  toBeConsistent: (model: string, options?: ConsistencyOptions) => R;

  /**
   * Passes if `checker` finds nothing wrong: a checker, or a name such as `'total-queue'` (`npx clew list checkers`). Takes the same
   * histories as `toBeLinearizable`. Fails even under `.not` if the check is undecided.
   */
  toPass: (checker: Checker | DataKindName, options?: Omit<ReadColumnsOptions, 'stdin' | 'init'>) => R;
}

/* eslint-disable @typescript-eslint/no-empty-object-type, @typescript-eslint/no-namespace, clew/no-restricted-syntax --
   These merge with Vitest's own declarations, and must repeat their names and parameters. */
declare module 'vitest' {
  interface Matchers<R extends void | Promise<void> = void | Promise<void>, T = unknown> extends HistoryMatchers<R> {}
}

// Before 3.2, Vitest has no `Matchers`, and takes the types of added matchers from here.
declare global {
  namespace jest {
    interface Matchers<R, T = {}> extends HistoryMatchers<R> {}
  }
}
/* eslint-enable @typescript-eslint/no-empty-object-type, @typescript-eslint/no-namespace, clew/no-restricted-syntax */

/** Options for reading a file or text, and the other options of `clew check --consistency`. */
export interface ConsistencyOptions
  extends
    Pick<SpectrumOptions, 'init' | 'timeBudgetMs' | 'memoryBudgetBytes'>,
    Omit<ReadColumnsOptions, 'stdin' | 'lists'> {
  /** Anomalies to tolerate in transactions on lists, such as `internal`. */
  readonly allow?: readonly ReadAnomaly[];
  /** Of transactions: what is known of the versions of a key, such as `['linearizable-keys']` (docs/guides/transactions.md). */
  readonly assume?: readonly KeyAssumption[];
  /** Writes in the order in which the database committed them. The list may be incomplete. */
  readonly order?: readonly CommittedVersion[];
}

/** What a matcher gives back to Vitest. */
export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/**
 * The matcher that passes if a history is linearizable for a model, for `expect.extend({ toBeLinearizable })`. Throws a
 * UsageError if the value is not a history.
 */
export function toBeLinearizable<State>(
  this: { readonly isNot?: boolean },
  received: unknown,
  model: Model<State> | ModelName,
  options: MatcherOptions = {},
): MatcherResult {
  [, , options] = checkArguments('toBeLinearizable', [received, model, options]);
  const read = receivedHistory(received, { written: typeof model !== 'string', ...options });
  const { columns, lineOf, notes, init } =
    typeof model === 'string' || model.from !== undefined ? read : withoutInferredInit(read);
  const requested = modelOf(model, options.init ?? init);
  const verdict = checkLinearizable(columns, requested, options);
  const check = (other: HistoryColumns): Valid => checkLinearizable(other, requested, options).valid;
  const doubt = doubtAbout(verdict.valid, read, { hasInit: options.init !== undefined }, check);
  if (doubt !== null) return { pass: this.isNot === true, message: () => doubt };
  switch (verdict.valid) {
    case true:
      return {
        pass: true,
        message: () => `expected a history that is not linearizable, but it is: ${extent(verdict)}`,
      };
    case false: {
      const lines = (): readonly string[] => evidenceLines(verdict, columns, requested, lineOf);
      return {
        pass: false,
        message: () =>
          [verdict.reason ?? 'not linearizable', '', ...lines(), ...notes.concat(verdict.warning ?? [])].join('\n'),
      };
    }
    case 'unknown':
      // An unknown verdict fails both the assertion and its negation.
      return {
        pass: this.isNot === true,
        message: () => undecided(withObjectedLine(verdict, lineOf), evidenceLines(verdict, columns, requested, lineOf)),
      };
  }
}

/** The matcher that passes if a history of transactions is serializable, as `toBeConsistent('serializable')` does. */
export function toBeSerializable(
  this: { readonly isNot?: boolean },
  received: unknown,
  options: ConsistencyOptions = {},
): MatcherResult {
  [, options] = checkArguments('toBeSerializable', [received, options]);
  return modelResult('serializable', received, options, this.isNot === true);
}

/**
 * The matcher that passes if a history satisfies a consistency model or an isolation level. Throws a UsageError if the
 * model is unknown or the value is not a history.
 */
export function toBeConsistent(
  this: { readonly isNot?: boolean },
  received: unknown,
  model: string,
  options: ConsistencyOptions = {},
): MatcherResult {
  [, , options] = checkArguments('toBeConsistent', [received, model, options]);
  return modelResult(model, received, options, this.isNot === true);
}

function modelResult(
  model: string,
  received: unknown,
  { allow = [], assume = [], order = [], ...options }: ConsistencyOptions,
  isNot: boolean,
): MatcherResult {
  const requested = spectrumModelNamed(model);
  if (requested === null) throw unknownName('model of consistency', model, spectrumNames);
  const comparesNodes = requested === 'convergence' || requested === 'strong-eventual';
  const read = receivedHistory(received, { ...options, lists: true, transactions: true, run: comparesNodes });
  const { lineOf = (position: number) => position, notes, init } = read;
  const assumptions = { keys: assume, order };
  const place = (columns: HistoryColumns) =>
    checkSpectrum(columns, {
      ...omitUndefined({ init }),
      ...(comparesNodes && (columns.run?.nodes.length ?? 0) > 0 && { history: wholeHistoryOf(columns).history }),
      ...options,
      allowed: allow,
      assumptions,
      only: [requested],
    });
  const spectrum = place(read.columns);
  const { valid, reason = `the history is not ${model}` } = promising(spectrum, requested);
  const violation = { hasInit: options.init !== undefined, isLocal: isCycleOnLists(read.columns, spectrum.findings) };
  const doubt = doubtAbout(valid, read, violation, (other) => promising(place(other), requested).valid);
  if (doubt !== null) return { pass: isNot, message: () => doubt };
  switch (valid) {
    case true:
      return { pass: true, message: () => `expected a history that is not ${model}, but it is` };
    case false: {
      const [finding] = spectrum.findings;
      const lines = finding === undefined ? [reason] : findingLines(finding, lineOf);
      const assumed = (spectrum.assumed ?? []).map((sentence) => `assumed: ${sentence}`);
      return { pass: false, message: () => [`not ${model}:`, ...lines, ...assumed, ...notes].join('\n') };
    }
    case 'unknown':
      return { pass: isNot, message: () => reason };
  }
}

/** The matcher that passes if a checker finds nothing wrong. Throws a UsageError if the value is not a history. */
export function toPass(
  this: { readonly isNot?: boolean },
  received: unknown,
  asked: Checker | DataKindName,
  options: Omit<ReadColumnsOptions, 'stdin' | 'init'> = {},
): MatcherResult {
  [, asked, options] = checkArguments('toPass', [received, asked, options]);
  if (typeof asked === 'string' && !Object.hasOwn(dataKinds, asked))
    throw unknownName('checker', asked, Object.keys(dataKinds));
  const read = receivedHistory(received, { run: true, ...options });
  const { lineOf, notes } = read;
  const { columns, checker, history, verdict } = checkedBy(asked, read.columns);
  const isLocal = typeof asked === 'string' && localCheckers.includes(asked);
  const doubt = doubtAbout(verdict.valid, read, { isLocal }, (other) => checkedBy(asked, other).verdict.valid);
  if (doubt !== null) return { pass: this.isNot === true, message: () => doubt };
  const {
    valid,
    reason = checker.name,
    summary = '',
  } = withObjectedLine(verdict, lineOf && linesOf({ columns, lineOf }));
  const proofs = (): readonly string[] =>
    valid === false && 'violations' in verdict
      ? ['', ...proofLines(verdict as DataVerdict, history, lineOf && linesOf({ columns, lineOf }))]
      : [];
  return {
    // An unknown verdict fails both the assertion and its negation.
    pass: valid === 'unknown' ? this.isNot === true : valid,
    message: () =>
      valid === true
        ? `expected a history in which ${checker.name} finds something wrong: ${summary}`
        : [reason, ...proofs(), ...notes].join('\n'),
  };
}

function checkedBy(asked: Checker | DataKindName, given: HistoryColumns) {
  const columns = typeof asked === 'string' ? forDataKind(given, dataKinds[asked]) : given;
  const checker: Checker = typeof asked === 'string' ? recordingChecker(asked, columns) : needingEvidence(asked);
  const history = historyWithNodes(columns);
  const open =
    typeof asked === 'string'
      ? notKnown(history, columns.unread, asked, dataKinds[asked])
      : notUnderstood(columns.unread);
  const verdict: Verdict = open === null ? runChecker(checker, history) : { valid: 'unknown', reason: open };
  return { columns, checker, history, verdict };
}

/** Why the verdict is unknown after all; null if it holds whatever the history leaves open. */
function doubtAbout(
  valid: Valid,
  { ambiguities }: Received,
  violation: Violation,
  check: (other: HistoryColumns) => Valid,
): string | null {
  for (const { reason, advice, columns } of objectionsTo(valid, ambiguities, violation))
    if (columns === undefined || check(columns) !== valid) return `${reason}\n${advice}`;
  return null;
}

function modelOf(model: Model<unknown> | ModelName, init: Json | undefined): Model<unknown> {
  if (typeof model === 'string' && !Object.hasOwn(models, model))
    throw unknownName('model', model, Object.keys(models));
  const found = typeof model === 'string' ? (models[model] as Model<unknown>) : model;
  if (!isModel(found)) throw new UsageError('toBeLinearizable needs a model: expect(history).toBeLinearizable(model)');
  try {
    return init === undefined ? found : withInit(found, init);
  } catch (thrown) {
    throw new UsageError(messageOf(thrown), { cause: thrown });
  }
}

function undecided(verdict: LinearizableVerdict, evidence: readonly string[]): string {
  const { reason = 'linearizability is not decided' } = verdict;
  const raise = new Set(verdict.undecided.map((part) => part.raise));
  const options = [
    ...(raise.has('--time-budget') ? ['timeBudgetMs'] : []),
    ...(raise.has('--memory-budget') ? ['memoryBudgetBytes'] : []),
  ];
  if (options.length === 0) return reason;
  const more = `To give it more: toBeLinearizable(model, { ${options.map((option) => `${option}: ...`).join(', ')} })`;
  return [reason, evidence.join('\n'), more].filter((paragraph) => paragraph !== '').join('\n\n');
}

function extent({ model, operations, parts, method }: LinearizableVerdict): string {
  const { valid } = parts;
  const divided = valid > 1 ? ` in ${valid} independent parts` : '';
  return `all ${operations} operations${divided} have an order that the model ${model} allows (found by ${method})`;
}

function isModel(model: unknown): boolean {
  return typeof model === 'object' && model !== null && 'init' in model && 'step' in model && 'name' in model;
}

requirePeers('clew/vitest');
expect.extend({ toBeLinearizable, toBeSerializable, toBeConsistent, toPass });
