/** What judges the trials of a service's own operations, and what it therefore needs of them. */

import { runChecker } from '../../../../../checkers/verdict.ts';
import type { Trouble } from '../../../../../nemesis/target/primitive-faults.ts';
import type { AnyPromises } from '../../../../definitions/operations/promises.ts';
import { comparableNeeds, type ServerSystem } from '../../../../definitions/server.ts';
import { canonical } from '../../../../core/json.ts';
import { userOf } from '../../../../workloads/service/calls.ts';
import { certainObserversOf, observersOf } from '../../../../workloads/service/questions.ts';
import { dataName } from '../../../../core/data-operation.ts';
import { responseOf, restMs } from '../../../check/races/calls.ts';
import { hasSignedToken } from '../../../check/races/compare.ts';
import type { Run } from '../../run.ts';
import type { Clients } from '../../clients/clients.ts';
import type { Call } from '../../clients/threads.ts';
import { checkSchedule, since, type CallSource } from '../source.ts';
import type { Corpus } from './corpus.ts';
import { trialResets } from './resets.ts';
import type { TrialCalls } from './trial-calls.ts';

export interface Oracle extends Pick<CallSource, 'isIsolated' | 'isViolated' | 'unread'> {
  /** The operations that a run tries to get to succeed. */
  readonly operations: readonly string[];
  /** How many calls may overlap the one that a trial is about. */
  readonly overlapsMax: number;
  /** It says which calls are valid. So unique arguments must stay unique, and a lasting 5xx is a failure. */
  readonly isSpecification: boolean;
  readonly resets?: ReturnType<typeof trialResets>;
  readonly key: () => string;
  readonly userOf: (thread: number, wanted?: string) => string;
  readonly isFull: (calls: number) => boolean;
  readonly isRead: (f: string) => boolean;
  /** Whether trials end with this operation. */
  readonly isObserver: (f: string) => boolean;
  /** Called after each call that overlaps no other. */
  readonly pause?: (call: Call) => Promise<void>;
  /** Reads what a trial has left behind. `read` makes up to `count` reads of its data. */
  readonly observe: (read: (count: number, round?: number) => Promise<readonly Call[]>) => Promise<readonly Call[]>;
}

export interface OracleParts {
  readonly run: Run;
  readonly promises: AnyPromises;
  readonly clients: Clients;
  readonly trial: TrialCalls;
  readonly corpus: Corpus;
  readonly finalReads: (keys: readonly string[]) => Promise<void>;
}

const readsMax = 5;
/** How often the reads are repeated while background work changes their results. */
const roundsMax = 6;
/** Without `each`, the model grows with every trial, and its check grows faster. */
const sharedCallsMax = 160;

/** The definition's class and statements judge each trial at once. */
export function modelOracle({
  run: { plan, requirements, history, watchers },
  promises,
  trial,
  finalReads,
}: OracleParts): Oracle {
  const { operations, each, inTheEnd, holds } = promises;
  /** The trial's object is not used again, so its guarantees about the end can be checked at once. */
  const settles = each !== undefined && (inTheEnd !== undefined || holds === 'in the end');
  const settled = new Set<string>();
  const isCheckDue = checkSchedule();
  const key = (): string => (each === undefined ? 'all' : `${each}${trial.number()}`);
  const isInvalid = (from: number): boolean => {
    const calls = each === undefined ? history : since(history, from);
    return requirements.checkers.some((checker) => runChecker(checker, calls).valid === false);
  };
  const unread = (keys: readonly string[]) => keys.filter((one) => !settled.has(one));
  return {
    operations: Object.keys(operations).filter((f) => operations[f]?.weight !== 0),
    overlapsMax: Infinity,
    isSpecification: true,
    // Without a class, each result is judged by itself.
    isIsolated: each !== undefined || (promises.promise as unknown) === undefined,
    key,
    unread,
    // Guarantees for one user assume that the user makes one call at a time.
    userOf: (thread) => userOf(thread, plan.concurrency),
    isFull: (calls) => each === undefined && calls >= sharedCallsMax,
    isRead: (f) => certainObserversOf(promises).includes(f),
    isObserver: (f) => operations[f]?.atTheEnd ?? observersOf(promises).includes(f),
    async observe(read) {
      if (!settles) return read(readsMax);
      const calls: Call[] = [];
      for (let left = roundsMax, last = ''; left > 0; left--) {
        // The workload's final reads count their rounds from 1, and so replace these.
        const round = await read(Infinity, 0);
        calls.push(...round);
        const results = round.map(({ completion }) => canonical(completion?.value ?? null)).sort();
        if (results.join() === last) break;
        last = results.join();
      }
      return calls;
    },
    async isViolated(from) {
      if (settles) settled.add(key());
      if ((each === undefined && !isCheckDue()) || !isInvalid(from)) return false;
      if (!settles) return true;
      // Only a trial that looks wrong gets all the time that background work may need. The run may end with it.
      await finalReads([...unread([...watchers.keys.used]), key()]);
      return isInvalid(from);
    },
  };
}

/** After the run, other instances of the service make each trial's calls one at a time (src/runner/check/races). */
export function sequentialOracle({ run, promises, clients, trial, corpus, finalReads }: OracleParts): Oracle {
  const resets = trialResets(run.underTest.system as ServerSystem, clients);
  const key = (): string => `${promises.each ?? 'trial'}${trial.number()}`;
  const isRead = (f: string): boolean =>
    promises.operations[f]?.atTheEnd ?? (corpus.hasReads() ? corpus.isRead(f) : observersOf(promises).includes(f));
  const hasTables = comparableNeeds(run.underTest.system as ServerSystem).length > 0;
  let lastReadKey = '';
  /** Once in a trial, and not after a fault, which may leave rows that harm nobody. */
  const readData = async (): Promise<void> => {
    if (!hasTables || lastReadKey === key()) return;
    lastReadKey = key();
    const startMs = run.played.trialStartsMs.at(-1) ?? 0;
    const recent: readonly Trouble[] = run.faults.listed().faults.filter(({ atMs }) => atMs >= startMs);
    if (recent.every(({ kind }) => kind === 'hold' || kind === 'stall'))
      await clients.call(clients.threadAt(0) ?? 0, { f: dataName, key: key(), value: null });
  };
  return {
    operations: Object.keys(promises.operations),
    // Each further call multiplies the orders to try.
    overlapsMax: 2,
    isSpecification: false,
    isIsolated: true,
    resets,
    key,
    unread: () => [],
    userOf: (_thread, wanted = 'user1') => wanted,
    isFull: resets.isExhausted,
    isRead,
    isObserver: (f) => corpus.has(f) && isRead(f),
    async pause({ completion }) {
      const response = completion && responseOf(completion);
      // Otherwise chance would decide whether the next token is the same one, and a token that replaces itself would
      // hide that it was used twice.
      if (response?.kind === 'result' && !response.isRead && hasSignedToken(response.value))
        await clients.sleep(restMs);
    },
    async observe(read) {
      await clients.sleep(restMs);
      const calls = await read(readsMax);
      await readData();
      if (promises.inTheEnd !== undefined) await finalReads([key()]);
      return calls;
    },
    isViolated: () => Promise.resolve(false),
  };
}
