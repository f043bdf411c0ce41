/** Decides one trial: some sequential order explains it, none does, or the service is too erratic to tell. */

import type { AnyPromises } from '../../../definitions/operations/promises.ts';
import { canRestore, type ServerSystem } from '../../../definitions/server.ts';
import { isFields, isList, type Json } from '../../../core/json.ts';
import { drawArguments } from '../../../workloads/service/random-calls.ts';
import { familyOf, type Response, type Trial, type TrialCall } from './calls.ts';
import { learn, type Allowance, type Difference, type Noise } from './compare.ts';
import { withReportedErrors } from './error-responses.ts';
import {
  responseComparer,
  search,
  type Attempt,
  type SequentialOracle,
  type Leniency,
  type Search,
  type Witness,
} from './orders.ts';
import { dataName } from '../../../core/data-operation.ts';

export interface Violation {
  readonly trial: Trial;
  /** `atomicity` if the trial had a fault. */
  readonly check: 'races' | 'atomicity';
  readonly kind: 'wrong state' | 'refused but done' | 'wrong response' | 'server error' | 'inconsistent read';
  readonly nearest: Attempt;
}

export type TrialVerdict =
  /** `excused`: it passed only because Clew guessed that a result of this operation reports an error. */
  | { readonly kind: 'passed'; readonly witness: Witness; readonly excused?: string }
  /** `erratic`: the operation whose responses differ even when nothing overlaps. */
  | { readonly kind: 'undecided'; readonly cause: string; readonly erratic?: string }
  | { readonly kind: 'failed'; readonly violation: Violation };

/** Each round learns a rule, or changes how the service is reset. */
const roundsMax = 8;
const twinsMax = 4;

/** A result that is used as an argument as a whole is an id. */
export function initialNoise({ operations }: AnyPromises): Noise {
  const rules = new Map<string, Allowance>();
  const visit = (value: Json): void => {
    if (isList(value)) value.forEach(visit);
    if (!isFields(value)) return;
    const { $resultOf: f, part } = value;
    if (typeof f !== 'string' || typeof part !== 'string') Object.values(value).forEach(visit);
    else if (part === '') rules.set(familyOf(f), 'id');
    else if (part === '$refs.body') rules.set(`${familyOf(f)}.body`, 'id');
  };
  for (const operation of Object.values(operations)) visit(drawArguments(operation, 1, 1));
  return { rules, used: new Map() };
}

const erratic = ({ f }: TrialCall): TrialVerdict => ({
  kind: 'undecided',
  cause: `the responses of ${familyOf(f)} vary even one call at a time`,
  erratic: familyOf(f),
});

/** Executes the order twice. Returns what differs, and the first call up to `at` whose status does. */
async function twinOf(trial: Trial, { order, at }: Attempt, { reference, noise }: SequentialOracle, isFresh: boolean) {
  const one = await reference.execute(order, false, isFresh);
  const other = await reference.execute(order, true, isFresh);
  const compare = responseComparer(trial, { noise, keys: [one.key, other.key], isLearning: true });
  const all = order.map((call, i) => compare(call, one.responses[i] as Response, other.responses[i] as Response));
  const end = all.includes(null) ? all.indexOf(null) : all.length;
  const differences: readonly Difference[] = all.slice(0, end).flatMap((some) => some ?? []);
  return { differences, unsteady: end <= at ? order[end] : undefined };
}

/** Learns what differs between two executions of the attempt's order. Returns `again` if the search has to be repeated. */
async function learnFrom(
  trial: Trial,
  attempt: Attempt,
  oracle: SequentialOracle,
  system: ServerSystem,
): Promise<TrialCall | 'again' | null> {
  const { reference, noise } = oracle;
  const learnAll = (differences: readonly Difference[]): 'again' | null => {
    for (const difference of new Map(differences.map((one) => [one.path, one])).values()) learn(noise, difference);
    return differences.length > 0 ? 'again' : null;
  };
  const twin = await twinOf(trial, attempt, oracle, reference.startsFresh);
  // Other differences than random texts may come from state that a restore leaves behind, and must not be learnt.
  const isText = ({ one, other }: Difference): boolean =>
    typeof one === 'string' && typeof other === 'string' && Number.isNaN(Number(one));
  const mayLeak = twin.unsteady !== undefined || (canRestore(system) && !twin.differences.every(isText));
  if (reference.startsFresh || !mayLeak) return learnAll(twin.differences) ?? twin.unsteady ?? null;
  const fresh = await twinOf(trial, attempt, oracle, true);
  const result = learnAll(fresh.differences) ?? fresh.unsteady;
  if (result === undefined) reference.noteOtherState();
  return result ?? 'again';
}

const skippedIds = 10_000;

/**
 * Overlapping calls draw from a sequence in any order, and may leave gaps. A column that holds such a number moves with
 * the sequence, unlike an amount, and is renamed like an id from then on. Returns whether there is a new such column.
 */
async function learnCounters(
  trial: Trial,
  attempts: readonly Attempt[],
  { reference, noise }: SequentialOracle,
): Promise<boolean> {
  const distanceOf = ({ one, other }: Difference): number =>
    typeof one === 'object' || typeof other === 'object' ? NaN : Math.abs(Number(one) - Number(other));
  const attempt = attempts.find(
    ({ order, at, differences }) => order[at]?.f === dataName && differences.some((one) => distanceOf(one) > 0),
  );
  if (attempt === undefined) return false;
  const { order, execution, at } = attempt;
  const shifted = await reference.executeWithGap(order, skippedIds);
  const compare = responseComparer(trial, {
    noise: { ...noise, used: new Map() },
    keys: [execution.key, shifted.key],
    isLearning: true,
  });
  const differences = compare(
    order[at] as TrialCall,
    execution.responses[at] as Response,
    shifted.responses[at] as Response,
  );
  // Rows may be paired in another order, so the distance is not exact.
  const counters = (differences ?? []).filter((one) => distanceOf(one) > skippedIds / 2 && !noise.rules.has(one.path));
  for (const { path } of counters) noise.rules.set(path, 'id');
  return counters.length > 0;
}

/** Why a failed attempt proves nothing; null if it does. */
function doubtAbout({ order, execution, at }: Attempt): string | null {
  for (const [i, response] of execution.responses.slice(0, at + 1).entries()) {
    const name = familyOf(order[i]?.f ?? '');
    if (response.kind === 'unknown') return `${name} gets no response even one call at a time`;
    if (response.kind === 'rejected' && response.status === 429) return `${name} meets a rate limit`;
  }
  return null;
}

async function classify(trial: Trial, nearest: Attempt, oracle: SequentialOracle): Promise<Violation> {
  const violation = { trial, check: trial.hasFault ? 'atomicity' : 'races', nearest } as const;
  const fits = async (leniency: Leniency): Promise<boolean> => (await search(trial, oracle, leniency)).kind === 'found';
  const state = await search(trial, oracle, 'responses');
  if (state.kind === 'none') {
    const [later = nearest] = state.attempts;
    // If a later call could not even be sent, the response that lacked its argument says more.
    const isUnsent = later.execution.responses[later.at]?.kind === 'unsent';
    return { ...violation, kind: 'wrong state', nearest: isUnsent ? nearest : later };
  }
  if (await fits('errors')) return { ...violation, check: 'races', kind: 'server error' };
  if (await fits('refusals')) return { ...violation, check: 'atomicity', kind: 'refused but done' };
  if (await fits('reads')) return { ...violation, kind: 'inconsistent read' };
  return { ...violation, kind: 'wrong response' };
}

export async function checkTrial(trial: Trial, oracle: SequentialOracle, system: ServerSystem): Promise<TrialVerdict> {
  if (!trial.isClean) return { kind: 'undecided', cause: 'the service was not reset before it' };
  const raceStart = trial.calls.find((call) => call.isRacing || call.isAfterFault)?.invocation.index ?? Infinity;
  rounds: for (let round = 0; round < roundsMax; round++) {
    const found = await search(trial, oracle, 'none');
    if (found.kind !== 'none')
      return found.kind === 'found'
        ? { kind: 'passed', witness: found.witness }
        : { kind: 'undecided', cause: 'its calls have too many orders' };
    const [nearest] = found.attempts as readonly [Attempt];
    const cause = found.attempts.map(doubtAbout).find((doubt) => doubt !== null);
    if (cause !== undefined) return { kind: 'undecided', cause };
    const doubtful = found.attempts.filter((attempt) => attempt === nearest || attempt.differences.length > 0);
    for (const attempt of doubtful.slice(0, twinsMax)) {
      const result = await learnFrom(trial, attempt, oracle, system);
      if (result === 'again') continue rounds;
      if (result !== null) return erratic(result);
    }
    if (await learnCounters(trial, found.attempts, oracle)) continue;
    const wrong = nearest.order[nearest.at] as TrialCall;
    if (wrong.invocation.index < raceStart)
      return trial.followsFault
        ? { kind: 'undecided', cause: 'the fault of an earlier trial may still have had effects' }
        : erratic(wrong);
    const withErrors = withReportedErrors(trial, found.attempts, oracle.promises);
    if (withErrors !== null) {
      const verdict = await checkTrial(withErrors, oracle, system);
      const excused = familyOf(withErrors.calls.find(({ isInDoubt }) => isInDoubt)?.f ?? '');
      return verdict.kind === 'passed' && oracle.promises.isError === undefined ? { ...verdict, excused } : verdict;
    }
    return { kind: 'failed', violation: await classify(trial, nearest, oracle) };
  }
  return { kind: 'undecided', cause: 'its responses keep differing in new places' };
}

/**
 * Whether the orders of a failed trial fail at the same calls after a fresh start for each. A restored instance may
 * remember earlier orders, and its twins hide values that a service draws once as it starts.
 */
export async function holdsAfterFreshStarts(
  trial: Trial,
  restored: SequentialOracle,
  fresh: SequentialOracle,
): Promise<boolean> {
  const outline = (found: Search): string =>
    found.kind === 'none'
      ? found.attempts.map(({ order, at }) => `${order.map(({ invocation }) => invocation.index).join()} ${at}`).join()
      : found.kind;
  const expected = outline(await search(trial, restored, 'none'));
  await restored.reference.close();
  const found = await search(trial, fresh, 'none');
  if (found.kind !== 'none' || outline(found) !== expected) return false;
  for (const attempt of found.attempts.filter(({ differences }) => differences.length > 0).slice(0, twinsMax)) {
    const { differences, unsteady } = await twinOf(trial, attempt, fresh, true);
    if (differences.length > 0 || unsteady !== undefined) return false;
  }
  return true;
}
