/**
 * The state of a simulated protocol node that outlives its processes: its disk, clocks, input queue and open requests.
 */

import type { DiskImage, NodeId } from '../../definitions/protocol.ts';
import { backlog, type Backlog } from './backlog.ts';
import { clientCalls, type Calls } from './calls.ts';
import { choose, type Prng } from '../../core/prng.ts';
import type { NodeInput } from './events.ts';
import type { BuggifyOptions } from './knobs.ts';
import type { NodeWorld } from './node-world.ts';
import { nodeStorage, type Storage } from './storage.ts';
import { nodeClock, type NodeClock } from './timers.ts';

interface Observed {
  readonly clock: NodeClock;
  readonly waiting: Pick<Backlog<never>, 'lateUs' | 'done'>;
  readonly storage: Pick<Storage, 'observation'>;
}

export interface Machine {
  readonly id: NodeId;
  readonly position: number;
  /** The number of its current process, starting at 1. */
  incarnation: number;
  readonly clock: NodeClock;
  readonly waiting: Backlog<NodeInput>;
  readonly storage: Storage;
  readonly calls: Calls;
  readonly buggify: (point: string) => boolean;
}

export function simulatedMachine(world: NodeWorld, id: NodeId, position: number, found?: DiskImage): Machine {
  const { rng, knobs, timeline } = world;
  const { nowUs } = timeline;
  const { handlerUs, backlogMax } = knobs.process;
  const handlerFamily = rng.family('handler', id);
  let taken = 0;
  const waiting = backlog<NodeInput>({
    time: timeline,
    node: position,
    takesUs: handlerUs.every((us) => us === 0) ? null : () => choose(handlerUs, rng.draw(handlerFamily, taken++)),
    isLost: ({ kind }, waits) => kind === 'deliver' && waits >= backlogMax,
  });
  const storage = nodeStorage(world, id, found, (ticket, delayUs) => {
    timeline.push({ kind: 'synced', node: position, incarnation: machine.incarnation, ticket }, delayUs);
  });
  const machine: Machine = {
    id,
    position,
    incarnation: 0,
    waiting,
    storage,
    clock: nodeClock(nowUs, choose(knobs.clock.rates, rng.draw(rng.family('clock rate', id), 0))),
    calls: clientCalls(world, id, position),
    buggify: buggifier(rng, id, knobs.buggify, nowUs),
  };
  return machine;
}

/** The machine's own measurements, which the nemesis reads. */
export const observationOf = ({ clock, waiting, storage }: Observed) => ({
  skewMs: clock.skewMs(),
  monotonicMs: clock.monotonicMs(),
  lateMs: waiting.lateUs() / 1000,
  handled: waiting.done(),
  disk: storage.observation(),
});

/**
 * A node's `Env.buggify`. A point is enabled at all nodes of a run or at none, and each node draws its results
 * independently.
 */
function buggifier(
  rng: Prng,
  node: NodeId,
  { live, perMille, untilMs }: BuggifyOptions,
  nowUs: () => number,
): (point: string) => boolean {
  if (live === 0) return () => false;
  /** For each point: how often it was called, and its PRNG stream. Null if the point is disabled in this run. */
  const points = new Map<string, { callCount: number; readonly family: number } | null>();
  return (name) => {
    let point = points.get(name);
    if (point === undefined) {
      const isLive = rng.draw(rng.family('buggify', name), 0) < live;
      points.set(name, (point = isLive ? { callCount: 0, family: rng.family('buggify', name, node) } : null));
    }
    if (point === null || (untilMs !== null && nowUs() >= untilMs * 1000)) return false;
    return rng.draw(point.family, point.callCount++) * 1000 < perMille;
  };
}
