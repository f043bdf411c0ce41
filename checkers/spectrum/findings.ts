/** Chooses and ranks the findings to show when a history was checked against all consistency models. */

import type { ViolationExplanation } from '../explanation/explained.ts';
import { findingOf } from '../explanation/finding.ts';
import type { Finding } from '../finding.ts';

/** The models whose failures are easiest to understand come first: session guarantees before causality. */
const plainest = ['RYW', 'MR', 'MW', 'WFR', 'CC', 'PRAM', 'CCv', 'CM'];

/** The result for one model. */
interface Compared {
  readonly model: string;
  readonly title: string;
  readonly explanations?: readonly ViolationExplanation[];
  readonly evidence?: { readonly findings: readonly Finding[] };
}

/**
 * One finding for each violated model, those with the fewest operations first. Findings with the same operations are
 * listed once.
 */
export function findingsOf(models: readonly Compared[]): readonly Finding[] {
  const all = models.flatMap(({ model, title, explanations = [], evidence }) => {
    const plain = plainest.indexOf(model);
    const [finding] = explanations.length > 0 ? explanations.map(findingOf) : (evidence?.findings ?? []);
    if (finding === undefined) return [];
    return [{ finding: { ...finding, breaks: title }, plain: plain < 0 ? plainest.length : plain }];
  });
  const length = ({ smallest }: Finding): number => smallest?.operations.length ?? Infinity;
  const ranked = new Map<string, Finding>();
  for (const { finding } of all.sort((a, b) => length(a.finding) - length(b.finding) || a.plain - b.plain)) {
    const story = finding.smallest?.positions.join(' ') ?? finding.reason;
    if (!ranked.has(story)) ranked.set(story, finding);
  }
  return [...ranked.values()];
}

/** Puts first the findings about the operation that the reason of `violated` names, since reports lead with the first. */
export function leadingWithReason(findings: readonly Finding[], violated: Compared): readonly Finding[] {
  const [own] = findingsOf([violated]);
  const isOther = ({ operation }: Finding): number => Number(operation !== own?.operation);
  return findings.toSorted((a, b) => isOther(a) - isOther(b));
}
