/** Describes a part without a verdict: where its search got stuck, and the bounded answer if there is one. */

import { NEVER } from '../../../src/history/columns.ts';
import { stopAt } from '../../budget.ts';
import type { Finding } from '../../finding.ts';
import { modelOfKey, type CompleteModel } from '../../models/model.ts';
import { confirmViolation } from '../confirm.ts';
import { decidePart } from '../decision.ts';
import type { BoundedAnswer } from '../general/bounded-search.ts';
import { operationAt, type Part } from '../part.ts';
import { unlessOverBudget } from '../step-deadline.ts';
import { historyPositions } from '../ties.ts';
import { beyondBounds, withBounds } from '../timeout-bounds.ts';
import type { GivenUp } from '../turns.ts';
import type { Undecided } from '../verdict.ts';
import { failingPrefix } from './prefix.ts';
import type { EvidenceBudget } from './shrink.ts';
import { lastSteps } from './window.ts';

export interface UsedBudgets {
  readonly timeBudgetMs: number;
  readonly memoryBudgetBytes: number;
}

/** How many of the last operations before the blamed one a report may show. */
const aroundMax = 16;
/** The fraction of the time for finding the operation to blame. The rest is for its picture. */
const shareOfPrefix = 0.8;

export function undecidedPart(
  general: CompleteModel<unknown>,
  part: Part,
  { why, explained, bounded, hasSearched }: GivenUp,
  { timeBudgetMs, memoryBudgetBytes }: UsedBudgets,
  budget: EvidenceBudget,
): Undecided {
  const model = modelOfKey(general, part.key);
  const returned = part.returned.filter((at) => at !== NEVER).sort();
  const stuck = hasSearched === true ? part.returned.indexOf(returned[explained] ?? -1) : -1;
  const answer = bounded === undefined || stuck < 0 ? null : boundedFinding(model, part, bounded, budget);
  const used =
    why === 'time'
      ? `the time budget of ${timeBudgetMs / 1000} s`
      : `the memory budget of ${Math.round(memoryBudgetBytes / 1e6)} MB`;
  const where = stuck < 0 || answer !== null ? '' : `, and the search got stuck where ${called(model, part, stuck)}`;
  const cause =
    part.predecessor === undefined ? '' : ' (calls share ticks of the clock: finer times are faster to check)';
  const spent = `${used} was used up after ${explained} of ${returned.length} completions${where}${cause}`;
  return {
    key: part.key,
    reason: answer === null ? spent : `${answer.finding.reason}; ${spent}`,
    reached: returned[explained - 1] ?? -1,
    explained,
    completions: returned.length,
    raise: why === 'time' ? '--time-budget' : '--memory-budget',
    ...(stuck >= 0 && { operation: answer?.finding.operation ?? invocationAt(part, stuck) }),
    ...answer,
  };
}

/** Null if a second search finds an order within the bounds, as it may with a stricter comparison of states. */
function boundedFinding(
  model: CompleteModel<unknown>,
  part: Part,
  { bounds, explained, cheapest }: BoundedAnswer,
  budget: EvidenceBudget,
): Required<Pick<Undecided, 'bounds' | 'finding'>> | null {
  const { now, deadline } = budget;
  const until = now() + (deadline - now()) * shareOfPrefix;
  const stop = stopAt(budget, until);
  // With a model that looks ahead, the search stops before the wrong result, so only these very bounds can locate it.
  const looksAhead = model.admits !== undefined || model.among !== undefined;
  const bounded = withBounds(part, looksAhead ? bounds : cheapest);
  // The search may have got stuck at a correct read of an update that returns a wrong result a little later.
  const prefix = failingPrefix(model, bounded, { explained, core: null }, stop, 'search');
  const ofPrefix = prefix.model ?? model;
  // A shorter prefix fails by a search of its own, but the whole part is only taken to fail.
  const isWhole = part.returned.every((at) => at === NEVER || at < prefix.positions);
  if (!stop() && unlessOverBudget(() => isRefuted(ofPrefix, prefix.part, isWhole, stop)) === true) return null;

  const blamed = prefix.smallest ? prefix.failed : prefix.part.returned.indexOf(prefix.validPositions);
  const unless = `unless ${beyondBounds(bounds)}`;
  const reason =
    prefix.smallest || !looksAhead
      ? `${called(model, prefix.part, blamed)}, but no order allows that, ${unless}`
      : `the operations have no order, ${unless}; the search got stuck where ${called(model, prefix.part, blamed)}`;
  const window = prefix.smallest ? unlessOverBudget(() => lastSteps(ofPrefix, prefix, budget)) : null;
  const completed = prefix.part.returned[blamed] as number;
  const earlier = [...prefix.part.row.keys()].filter((place) => (prefix.part.invoked[place] as number) < completed);
  const inHistory = historyPositions(prefix.part);
  const finding: Finding = {
    kind: 'not linearizable within bounds',
    reason,
    operation: invocationAt(prefix.part, blamed),
    others: [],
    key: part.key,
    around: earlier.slice(-aroundMax).map((place) => inHistory(prefix.part.invoked[place] as number)),
    ...(window && { window }),
  };
  return { bounds, finding };
}

function isRefuted(model: CompleteModel<unknown>, part: Part, needsSearch: boolean, stop: () => boolean): boolean {
  const { kind } = confirmViolation(model, part);
  if (kind !== 'undecided') return kind === 'refuted';
  return needsSearch && decidePart(model, part, stop, 'search')?.kind === 'valid';
}

function called(model: CompleteModel<unknown>, part: Part, place: number): string {
  const operation = operationAt(part, place);
  return `process ${operation.process} ${model.describeOperation(operation)}`;
}

const invocationAt = ({ row, columns }: Part, place: number): number => columns.invoked[row[place] as number] as number;
