/**
 * Feedback within a run of trials. When a call succeeds with steps that its operation has not had before, the calls that
 * led to it are kept: later trials begin with them, and so reach states that lie many calls deep. The call itself is held
 * at each of its requests in turn, the last ones first: that is where a write follows a check.
 */

import type { CallStep } from '../../../../cluster/faults.ts';
import type { Random } from '../../../../core/random.ts';
import { referencesOf } from '../../../../workloads/service/references.ts';
import { familyOf } from '../../../check/races/calls.ts';
import type { PastCall } from './trial-calls.ts';

export interface Entry {
  readonly call: PastCall;
  /** The calls that it probably needs. */
  prefix: readonly PastCall[];
  /** All calls before it that may have mattered. */
  readonly fullPrefix: readonly PastCall[];
  readonly steps: readonly CallStep[];
  /** The call that competes with it, if that is not the same call again. */
  readonly rival?: PastCall;
}

/** A trial in which the entry's call is held at `step`, or begins together with its rival. */
interface EntryAim {
  readonly entry: Entry;
  readonly step: number;
  readonly isTogether?: boolean;
  /** Another operation, which overtakes the call. */
  readonly rivalOperation?: string;
}

export type Corpus = ReturnType<typeof makeCorpus>;

/** How often a trial is a planned one, and how often any other begins with an entry. */
const probabilities = { aim: 0.65, entry: 0.75 } as const;
/** A longer prefix keeps only the calls that concern the same data. */
const prefixMax = 6;
/** Of one operation: new connections and retries give it many lists of steps that differ in nothing else. */
const entriesMax = 3;
const stepsMax = { update: 8, read: 2 };
/** Planned trials run from the lowest rank up. A call's best step has the rank 0 and its next one 1, plus these penalties. */
const penalties = {
  read: 3,
  /** For each entry that its operation had before. */
  perEarlierEntry: 3,
  /** The operation repeats another request of a recording. */
  repeat: 2,
  /** Its rival was refused as invalid. */
  invalidRival: 3,
  /** The maximum of a random one, which mixes the trials of different calls. */
  random: 3,
} as const;
/** The ranks at which calls with a timer begin together. One try is too few: their latencies may differ by more than the timer. */
const togetherRanks = [0, 2, 4];
/** These statuses mostly refuse the request itself, whatever the state is. */
const invalidStatuses = [400, 422];

/** The wanted calls, and those whose results they need. */
function withSources(all: readonly PastCall[], call: PastCall, isWanted: (past: PastCall) => boolean) {
  const needed = new Set(referencesOf(call));
  for (const past of all.toReversed())
    if (isWanted(past) || needed.has(past.n)) for (const n of [past.n, ...referencesOf(past)]) needed.add(n);
  return all.filter(({ n }) => needed.has(n));
}

function prefixesOf(earlier: readonly PastCall[], call: PastCall): Pick<Entry, 'prefix' | 'fullPrefix'> {
  const fullPrefix = withSources(earlier, call, ({ isRead }) => !isRead);
  if (fullPrefix.length <= prefixMax) return { prefix: fullPrefix, fullPrefix };
  const sources = withSources(earlier, call, () => false);
  // A deposit before a withdrawal refers to the same account. Without references, nothing says what is related.
  const isRelated = (past: PastCall): boolean =>
    referencesOf(past).every((n) => sources.some((source) => source.n === n)) &&
    (referencesOf(past).length > 0 || sources.length === 0);
  const related = fullPrefix.filter((past) => !past.isRead && !sources.includes(past) && isRelated(past));
  const kept = related.slice(sources.length === 0 ? -prefixMax : -prefixMax / 2);
  return { prefix: withSources(earlier, call, (past) => kept.includes(past)), fullPrefix };
}

/** The numbers of the steps that are worth a hold, the most promising first. */
export function stepsToHold(steps: readonly CallStep[], isRead: boolean): readonly number[] {
  // To hold a reply is mostly the same as to hold the next request. Before the first, little has happened.
  const numbers = steps.flatMap(({ kind }, i) => (kind === 'reply' ? [] : [i + 1]));
  const lastReply = steps.findLastIndex(({ kind }) => kind === 'reply') + 1;
  // After the last reply of its database, a call mostly closes that connection and writes to its log.
  const isCleanUp = (number: number): boolean =>
    lastReply > 0 &&
    number > lastReply &&
    (steps[number - 1]?.kind === 'request' || steps[number - 1]?.operation === 'write');
  return numbers
    .slice(numbers.length > 1 || isRead ? 1 : 0)
    .sort((a, b) => Number(isCleanUp(a)) - Number(isCleanUp(b)) || b - a);
}

function penaltyOf({ f, isRead }: PastCall, earlierEntries: number): number {
  const isRepeat = familyOf(f) !== f;
  return (isRead ? penalties.read : 0) + earlierEntries * penalties.perEarlierEntry + (isRepeat ? penalties.repeat : 0);
}

export function makeCorpus(prng: Random) {
  /** By operation, and by the steps of the call. */
  const entries = new Map<string, Map<string, Entry>>();
  const aims: (EntryAim & { readonly rank: number })[] = [];
  const entriesOf = (f: string): readonly Entry[] => [...(entries.get(f)?.values() ?? [])];
  const isRead = (f: string): boolean => entries.has(f) && entriesOf(f).every(({ call }) => call.isRead);
  const updates = (): readonly string[] => [...entries.keys()].filter((f) => !isRead(f));
  /** Plans the trials that hold the entry's call. */
  const aimAt = (entry: Entry, penalty: number, rival: Pick<EntryAim, 'rivalOperation'> = {}): void => {
    const { call, steps } = entry;
    const penalized = (rank: number): number => penalty + rank + penalties.random * prng.next();
    const chosen = stepsToHold(steps, call.isRead);
    for (const [i, step] of chosen.slice(0, call.isRead ? stepsMax.read : stepsMax.update).entries())
      aims.push({ entry, ...rival, step, rank: penalized(i) });
    // A held timer stops its whole process, so a rival in that process has to begin before the timer is due.
    const timer = call.isRead ? -1 : steps.findIndex(({ kind }) => kind === 'timer');
    if (timer < 0) return;
    for (const rank of togetherRanks)
      aims.push({ entry, ...rival, step: timer + 1, isTogether: true, rank: penalized(rank) });
  };
  return {
    aimAt,
    entriesOf,
    isRead,
    updates,
    has: (f: string): boolean => entries.has(f),
    hasReads: (): boolean => [...entries.keys()].some(isRead),
    /** `call` has succeeded after the `earlier` ones. */
    add(earlier: readonly PastCall[], call: PastCall, steps: readonly CallStep[]): void {
      const known = entries.get(call.f) ?? new Map<string, Entry>();
      const signature = steps.map(({ kind, operation }) => operation ?? kind).join();
      if (known.has(signature) || known.size === entriesMax) return;
      const entry = { ...prefixesOf(earlier, call), call, steps: [...steps] };
      entries.set(call.f, known.set(signature, entry));
      aimAt(entry, penaltyOf(call, known.size - 1));
    },
    /**
     * `rival` was refused with `status` after the `earlier` calls. It gets to race the probable cause: the latest update
     * of its own family, or else the latest of all.
     */
    addRefusal(earlier: readonly PastCall[], rival: PastCall, status: number): void {
      const sources = withSources(earlier, rival, () => false);
      const causes = earlier.filter((past) => !past.isRead && !sources.includes(past));
      const cause = causes.findLast(({ f }) => familyOf(f) === familyOf(rival.f)) ?? causes.at(-1);
      const entry = cause && entriesOf(cause.f).find(({ call }) => call.n === cause.n);
      if (entry === undefined) return;
      const extended = (prefix: readonly PastCall[]) => withSources(earlier, rival, (past) => prefix.includes(past));
      aimAt(
        { ...entry, prefix: extended(entry.prefix), fullPrefix: extended(entry.fullPrefix), rival },
        invalidStatuses.includes(status) ? penalties.invalidRival : 0,
      );
    },
    /** How the next trial begins. */
    next(): Partial<EntryAim> {
      const aim = prng.next() < probabilities.aim ? aims.sort((a, b) => b.rank - a.rank).pop() : undefined;
      const hasEntry = updates().length > 0 && prng.next() < probabilities.entry;
      return aim ?? (hasEntry ? { entry: prng.pick(entriesOf(prng.pick(updates()))) } : {});
    },
  };
}
