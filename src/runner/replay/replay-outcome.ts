/** Says what a replay has given: the exact run, the same history, the same failure, another failure, or a pass. */

import { isDeepStrictEqual } from 'node:util';
import { packageVersion } from '../../core/package.ts';
import { outOfMemory } from '../../core/printed.ts';
import { withoutCause, withoutSubclass } from '../../core/subclass.ts';
import type { AnyHistory } from '../../history/compact-history.ts';
import { listed } from '../../history/format.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunPlan } from '../../store/plan.ts';
import { readCompactRun, readLogs, type CompactRun, type RunData } from '../../store/read.ts';
import { earlierNames } from '../../store/migrations/classes.ts';
import type { RunSummary } from '../store/execute-and-store.ts';

/** From the closest to the farthest. */
const kinds = ['exact', 'same-history', 'same-failure', 'other-failure', 'pass'] as const;

export interface ReplayOutcome {
  readonly kind: (typeof kinds)[number];
  /** Whether every event was the same; null if that can't be known. */
  readonly same: boolean | null;
  readonly sentence: string;
}

/** What is known of the earlier run. */
export interface Recorded {
  /** Null for real clusters, and for a schedule without its run. */
  readonly hash: string | null;
  readonly history: AnyHistory | null;
  readonly failure: string | undefined;
  /** The version of Clew. */
  readonly clew: string;
}

export interface Replayed extends Pick<RunSummary, 'hash' | 'valid'> {
  readonly history: Iterable<Operation>;
  readonly failures: readonly string[];
  /** The settings that the user has changed, in words. */
  readonly changes?: string | null;
  /** The nodes whose logs end differently from those of the earlier run. */
  readonly otherLogs?: readonly string[];
}

/** An interrupted run is replayed to its end, so only its failure can be compared. */
export function recordedOf(original: RunData | CompactRun | null, { found, clew }: RunPlan): Recorded {
  const isComparable = original !== null && original.results?.checkers['interrupted'] === undefined;
  const hash = isComparable ? (original.results?.hash ?? null) : null;
  const history = hash === null ? null : (original?.history ?? null);
  return { hash, history, failure: found?.failure, clew: original?.test.clew ?? clew };
}

function* callsIn(history: Iterable<Operation>): Generator<readonly unknown[], undefined> {
  for (const { process, type, f, key, value } of history)
    if (process !== 'nemesis') yield [process, type, f, key, value];
}

/** The same calls with the same results, in the same order. Their times may differ. */
function haveSameCalls(a: Iterable<Operation>, b: Iterable<Operation>): boolean {
  const others = callsIn(b);
  for (const call of callsIn(a)) if (!isDeepStrictEqual(call, others.next().value)) return false;
  return others.next().done === true;
}

/** Null if the replay has no verdict, or if nothing can be compared. */
export function outcomeOf(recorded: Recorded, replayed: Replayed): ReplayOutcome | null {
  const outcome = comparison(recorded, replayed);
  const { changes = null } = replayed;
  if (outcome === null || changes === null) return outcome;
  const sentence =
    outcome.kind === 'exact'
      ? `${outcome.sentence}; ${changes} made no difference`
      : `not an exact replay: with ${changes}, ${outcome.sentence}`;
  return { ...outcome, sentence };
}

function comparison(recorded: Recorded, replayed: Replayed): ReplayOutcome | null {
  // One run does not show whether the cause is the same.
  const failure = recorded.failure === undefined ? undefined : withoutCause(recorded.failure);
  const { hash, valid, failures, changes = null, otherLogs = [] } = replayed;
  const isCompared = recorded.hash !== null && hash !== null;
  if (isCompared && hash === recorded.hash) {
    const logs = otherLogs.length === 0 ? '' : `; the hash does not cover logs, which differ on ${listed(otherLogs)}`;
    return { kind: 'exact', same: true, sentence: `the same run, event by event: hash ${hash}${logs}` };
  }
  if (!isCompared && failure === undefined) return null;
  const same = isCompared ? false : null;
  const cause = failures.includes(`crashes: ${outOfMemory}`)
    ? 'the moment at which memory runs out differs between runs'
    : recorded.clew === packageVersion()
      ? 'has the code or the machine changed since?'
      : `it was recorded by Clew ${recorded.clew}`;
  // Other settings are expected to give another run.
  const needsCause = isCompared && changes === null;
  const difference = needsCause ? `not the same run: hash ${hash}, before it was ${recorded.hash}; ${cause}` : null;
  const say = (kind: ReplayOutcome['kind'], what: string): ReplayOutcome => ({
    kind,
    same,
    sentence: difference === null ? what : `${what}, but ${difference}`,
  });
  const recurs = failures.some((one) => [one, withoutSubclass(one)].includes(failure ?? ''));
  const hasSameCalls = recorded.history !== null && haveSameCalls(recorded.history, replayed.history);
  if (hasSameCalls && (failure === undefined ? failures.length === 0 : recurs))
    return say('same-history', `the same history${recurs ? ' and failure' : ''}`);
  if (recurs) return say('same-failure', `the same failure ("${failure}")${isCompared ? ' in another history' : ''}`);
  const [other] = failures;
  if (other !== undefined) {
    const before = failure === undefined ? 'it passed' : `it failed with "${failure}"`;
    return {
      kind: 'other-failure',
      same,
      sentence: `another failure: ${before} before, and fails with "${other}" now`,
    };
  }
  if (valid !== true) return null;
  if (failure === undefined) return say('pass', 'a pass as before');
  const sentence = `a pass: it failed with "${failure}" before, and passes now; one schedule does not show a fix`;
  return { kind: 'pass', same: false, sentence };
}

/** Compares only the ends of the logs that both runs have stored. */
async function nodesWithOtherLogs({ logs, test }: RunData | CompactRun, directory: string): Promise<readonly string[]> {
  const replayed = await readLogs(directory, test.nodes);
  return replayed
    .filter(({ node, tail }) => logs.some((log) => log.node === node && !isDeepStrictEqual(log.tail, tail)))
    .map(({ node }) => node);
}

/** The closest outcome among the replays of a run. */
export async function compareReplay(
  original: RunData | CompactRun | null,
  plan: RunPlan,
  runs: readonly RunSummary[],
  changes: string | null,
): Promise<ReplayOutcome | null> {
  const recorded = recordedOf(original, plan);
  const all: (ReplayOutcome | null)[] = [];
  for (const { hash, valid, failures = [], directory, lost } of runs) {
    const needsHistory = recorded.history !== null && hash !== null && hash !== recorded.hash;
    const data = needsHistory ? (lost?.data ?? (await readCompactRun(directory, { keepTrace: () => false }))) : null;
    const classes = failures.flatMap((one) => [one.failure, ...earlierNames(one)]);
    const isExact = original !== null && hash !== null && hash === recorded.hash && lost === undefined;
    const otherLogs = isExact ? await nodesWithOtherLogs(original, directory) : [];
    all.push(outcomeOf(recorded, { hash, valid, failures: classes, history: data?.history ?? [], changes, otherLogs }));
  }
  const closest = kinds.map((kind) => all.filter((one) => one?.kind === kind)).find(({ length }) => length > 0) ?? [];
  const [first = null] = closest;
  if (first === null || closest.length === all.length) return first;
  const sentence = `in ${closest.length} of ${all.length} runs, ${first.sentence}`;
  return { ...first, same: first.same === true ? false : first.same, sentence };
}
