/**
 * The `stall` fault: goroutines stop for some milliseconds at locks, channels and atomic operations, while the others
 * go on. In the simulator a goroutine otherwise runs until it blocks, so two handlers without I/O would never overlap.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { random, type Random } from '../../src/core/random.ts';
import { count } from '../../src/history/format.ts';
import { background } from '../background.ts';
import type { FaultKind, Holding } from '../fault.ts';
import { planNodes, planNumber, unknownShape } from '../fault-plan.ts';
import { endAll, holdAll, releaseAll } from '../hold.ts';

/** `all`: the goroutines of all nodes stall. `one`: those of one node. */
const shapes = ['all', 'one'] as const;

/** The fault draws other lines and amounts this often, so that one run tries several. */
const phaseMs = 1500;

export const drawPhase = (draw: Random) => ({
  seed: draw.int(2 ** 31),
  ms: draw.pick([5, 20, 20, 80, 80, 250]),
  share: draw.pick([1, 1, 0.3, 0.1]),
  // A low chance reaches the later rounds of a loop.
  chance: draw.pick([1, 0.5, 0.25, 0.05]),
});

/**
 * Under steady load, stalls at busy lines slow down the very calls that would have to overtake. So half of the phases
 * stall only rare paths, such as a resize, a compaction or a reconnect, while the rest runs at full speed.
 */
const drawLoadedPhase = (draw: Random) =>
  draw.int(2) === 0
    ? drawPhase(draw)
    : { seed: draw.int(2 ** 31), ms: draw.pick([80, 250]), share: 1, chance: draw.pick([0.5, 0.2]), idleMs: 150 };

/** The fault for a system whose nodes run Go. It spares the servers in `needed`. */
export const stall = (needed: readonly NodeId[]): FaultKind => ({
  name: 'stall',
  description: 'stalls goroutines at locks, channels and atomic operations, so that others overtake them',
  colour: '#c9822b',
  needs: ['goroutines'],
  coveredBy: ['pause'],
  isForCampaigns: true,
  isLong: true,
  shapes(nodes, { goroutines }) {
    const own = nodes.filter((node) => !needed.includes(node));
    return goroutines === true ? shapes.slice(0, own.length) : [];
  },
  draw(draw, nodes, shape) {
    const own = nodes.filter((node) => !needed.includes(node));
    return { shape, nodes: shape === 'one' ? [draw.pick(own)] : own, seed: draw.int(2 ** 31) };
  },
  async apply(plan, target) {
    if (!shapes.some((shape) => shape === plan.shape)) throw unknownShape('stall', plan, shapes);
    const nodes = planNodes(plan, 'nodes', target.nodes);
    const draw = random(planNumber(plan, 'seed'), 'stall');
    const held: Holding[] = [];
    let stalls = 0;
    const work = background(target.clock, async (pause) => {
      for (let goesOn = true; goesOn;) {
        const phase = drawLoadedPhase(draw);
        held.push(...(await holdAll(nodes, (node) => target.hold({ kind: 'stall', node, ...phase }))));
        goesOn = await pause(phaseMs);
        for (const { effectCount } of held) stalls += (await effectCount?.()) ?? 0;
        await releaseAll(held);
        held.length = 0;
      }
    });
    return {
      done: { nodes },
      async observe() {
        await work.stop();
        return stalls === 0
          ? { effect: 'unknown', detail: 'no goroutine passed a line that stalls' }
          : { effect: 'observed', detail: `${count(stalls, 'stall')} of goroutines` };
      },
      undo: () => endAll(work, held),
    };
  },
});
