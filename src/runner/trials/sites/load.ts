/** The calls of clients during trials at sites. They drive the programs to the sites, and show what a fault has left. */

import type { NodeId } from '../../../../systems/protocol.ts';
import type { What } from '../../../workloads/mix.ts';
import { recoveryTimeoutMs } from '../../replication/majority-progress.ts';
import type { Call } from '../clients.ts';
import { isOk } from '../source.ts';
import type { TrialParts } from '../trial.ts';
import type { WorkloadSource } from '../workload-source.ts';
import { durationsMs } from './odds.ts';
import { overrunMs } from '../../../../nemesis/reactive/waits.ts';

export type Load = ReturnType<typeof siteLoad>;
type Mix = 'update' | 'read' | 'any';

const retryMs = 100;
const startsWithinMs = 30_000;
const readsMax = 4;
const racingCalls = 4;
const racingGapMs = 0.1;
const probeMs = { first: 100, growth: 1.3, max: 1000 } as const;

export function siteLoad({ run, clients, prng }: TrialParts, source: WorkloadSource) {
  const { plan, time, ending, cluster } = run;
  const { nodes } = plan;
  let started = 0;
  let lastKey = 'k0';

  const draw = (mix: Mix, thread: number): What | null =>
    mix === 'update'
      ? source.drawChange(thread)
      : ((mix === 'read' ? source.read(lastKey) : null) ?? source.draw(thread));
  /** Starts no call if all clients of the node are busy. */
  const start = (mix: Mix | What, node = prng.pick(nodes)): readonly Call[] => {
    const thread = clients.threadAt(nodes.indexOf(node));
    if (thread === undefined || nodes[thread % nodes.length] !== node || cluster.listens?.(node) === false) return [];
    const what = typeof mix === 'string' ? draw(mix, thread) : mix;
    if (what === null) return [];
    started++;
    if (what !== mix) lastKey = what.key ?? lastKey;
    return [clients.start(thread, what)];
  };
  const call = async (mix: Mix, node?: NodeId, ms: number = durationsMs.call): Promise<boolean> => {
    const calls = start(mix, node);
    await clients.ended(calls, ms);
    await clients.sleep(1);
    return calls.some(isOk);
  };
  const startMany = async (mix: Mix, node: NodeId, count: number): Promise<readonly Call[]> => {
    const calls: Call[] = [];
    for (let i = 0; i < count; i++) {
      calls.push(...start(mix, node));
      await clients.sleep(racingGapMs);
    }
    return calls;
  };
  const never = (): boolean => false;
  const repeat = async (ms: number, isDone: () => boolean, round: () => number): Promise<void> => {
    const endMs = time.nowMs() + ms;
    while (time.nowMs() < endMs && !isDone() && !ending.signal.aborted) await clients.until(isDone, round());
  };

  return {
    start,
    call,
    started: (): number => started,
    /** Later updates go to another key. They would hide the loss of an earlier one by overwriting it. */
    nextKey: (): void => source.skipKey(lastKey),
    /** A read before any update, if the workload has one. */
    async readFirst(node: NodeId): Promise<void> {
      if (source.read(lastKey) !== null) await call('read', node);
    },
    /** Calls random nodes for this time. With `sparse`, the pauses are that many times as long. */
    run: (mix: Mix, ms: number, { isDone = never, sparse = 1 } = {}): Promise<void> =>
      repeat(ms, isDone, () => {
        start(mix);
        return 1 + prng.int(sparse * durationsMs.gap);
      }),
    /** Concurrent calls, which also make these clients connect. */
    async race(node: NodeId): Promise<void> {
      await clients.ended(await startMany('any', node, racingCalls), durationsMs.call);
      await clients.sleep(1);
    },
    /** Starts updates, and leaves them in flight. */
    async burst(node: NodeId, count: number): Promise<void> {
      await startMany('update', node, count);
      await clients.sleep(durationsMs.gap);
    },
    /** One update after the other. A node at which one fails gets no more. */
    async write(at: readonly NodeId[], count: number): Promise<void> {
      let left = count;
      for (const node of at) while (left > 0 && (await call('update', node))) left--;
    },
    /** Tries updates at these nodes, ever less often. Resolves to whether one succeeded in the time for recovery. */
    async untilServed(at: readonly NodeId[], isDone = never): Promise<boolean> {
      const calls: Call[] = [];
      let round = 0;
      await repeat(
        recoveryTimeoutMs(run.subject.system) + run.notes.replication.backoffMs(time.nowMs()) + overrunMs,
        () => isDone() || calls.some(isOk),
        () => {
          calls.push(...start('update', at[round % at.length]));
          return Math.min(probeMs.max, Math.round(probeMs.first * probeMs.growth ** round++));
        },
      );
      await clients.sleep(1);
      return calls.some(isOk);
    },
    /** Polls the condition, and makes no call. */
    idleUntil: (isDone: () => boolean, ms: number): Promise<void> => repeat(ms, isDone, () => retryMs),
    untilListens: (node: NodeId, isDone = never): Promise<void> =>
      repeat(
        startsWithinMs,
        () => isDone() || cluster.listens?.(node) !== false,
        () => retryMs,
      ),
    /** Reads at the node before another update can repair what it has lost. A follower may never serve. */
    async readBack(node: NodeId): Promise<boolean> {
      for (let i = 0; i < readsMax; i++) {
        await clients.sleep(retryMs * 2 ** i);
        if (await call('read', node, durationsMs.call * 2 ** i)) return true;
      }
      return false;
    },
  };
}
