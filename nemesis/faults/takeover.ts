/**
 * The `takeover` fault: another node becomes leader without the old leader learning of it, while clients still reach
 * both. From then on the old leader's local reads are stale, so it must step down in time. This finds leases that last
 * too long.
 */

import { random, type Random } from '../../src/core/random.ts';
import { count } from '../../src/history/format.ts';
import type { NodeId, Request, System } from '../../src/definitions/protocol.ts';
import { background, until, type Pause } from '../background.ts';
import type { Evidence, FaultKind, NemesisTarget, Release } from '../fault.ts';
import { planNumber, unknownShape } from '../fault-plan.ts';
import { releaseAll } from '../hold.ts';
import { deaf, edgesOf } from '../topology.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';

/** How long to wait for a new leader. */
const leaderTimeoutMs = 2500;
/**
 * The rate of the leader's slowed clock. It is milder than the slowest rate of the `clock` fault, since both may be
 * active at once.
 */
export const slowRate = 0.8;

interface Turn {
  readonly target: NemesisTarget;
  readonly leader: NodeId;
  readonly source: Random;
  readonly pause: Pause;
  /** Keeps a primitive fault active until this takeover ends. */
  readonly hold: (begun: Promise<Release>) => Promise<void>;
  /** Asks the leader to hand over to another node. */
  readonly handOver: () => void;
}

/** The ways to bring about a new leader. */
const ways = {
  /** The leader is asked to hand over, and receives nothing from then on. */
  async asked({ target, leader, source, pause, hold, handOver }: Turn) {
    handOver();
    await pause(source.int(5));
    await hold(target.addCut(deaf(leader, target.nodes)));
  },
  /** The leader's clock is slow, and it is cut off. */
  async slow({ target, leader, hold }: Turn) {
    await hold(target.addTimerRate(leader, slowRate));
    await hold(target.addCut(edgesOf(leader, target.nodes)));
  },
};
type Shape = keyof typeof ways;
const shapes = Object.keys(ways) as readonly Shape[];

/** Runs one takeover. Returns whether another node became leader. */
async function takeOver(shape: Shape, turn: Omit<Turn, 'hold'>): Promise<boolean> {
  const { target, leader, source, pause } = turn;
  const held: { readonly release: Release }[] = [];
  const hold = async (begun: Promise<Release>): Promise<void> => {
    held.push({ release: await begun });
  };
  const isOver = async (): Promise<boolean> => (await target.leaders()).some((node) => node !== leader);
  try {
    await ways[shape]({ ...turn, hold });
    const hasSucceeded = await until(pause, isOver, leaderTimeoutMs);
    // Give clients time to write through the new leader and read from the old one.
    if (hasSucceeded) await pause(100 + source.int(300));
    return hasSucceeded;
  } finally {
    await releaseAll(held);
  }
}

/**
 * The fault for a system that supports leadership transfer. It deposes one leader after another for as long as it
 * lasts.
 */
export function takeover({ membership }: Pick<System, 'membership'>): FaultKind {
  const lead = membership?.lead;
  return {
    name: 'takeover',
    description: 'makes another node the leader without the old leader noticing',
    changesQuorum: true,
    colour: '#b0578d',
    needs: ['cut'],
    workloads: ['read-levels'],
    isLong: true,
    shapes: (nodes, { cut, timers }) =>
      lead === undefined || nodes.length < 3 || cut !== true ? [] : timers === true ? shapes : ['asked'],
    draw: (random, _nodes, shape) => ({ shape, seed: random.int(2 ** 31) }),
    apply(plan, target) {
      const shape = shapes.find((known) => known === plan.shape);
      if (shape === undefined || lead === undefined) throw unknownShape('takeover', plan, shapes);
      const source = random(planNumber(plan, 'seed'), 'takeover');
      const handOver = (leader: NodeId): void => {
        const request: Request = lead(source.pick(target.nodes.filter((node) => node !== leader)));
        // The response comes only after the transfer, which `leaders` shows anyway.
        target.ask(leader, request).catch(() => undefined);
      };
      let times = 0;
      const work = background(target.clock, async (pause) => {
        do {
          const [leader] = await target.leaders();
          if (leader === undefined) continue;
          const turn = { target, leader, source, pause, handOver: () => handOver(leader) };
          if (await takeOver(shape, turn)) times++;
        } while (await pause(50 + source.int(250)));
      });
      return Promise.resolve({
        done: { nodes: target.nodes },
        async observe(): Promise<Evidence> {
          const hasExpired = startTimeout(target.clock, 2 * leaderTimeoutMs);
          while (times === 0 && !hasExpired()) await target.clock.sleep(100);
          await work.stop();
          return times === 0
            ? { effect: 'unknown', detail: 'no other node took over' }
            : { effect: 'observed', detail: `another node took over ${count(times, 'time')}` };
        },
        async undo() {
          await work.stop();
          return undefined;
        },
      });
    },
  };
}
