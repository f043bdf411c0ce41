/** Kill shapes that repeat for as long as the fault lasts, timed for the moments at which a crash does most harm. */

import { random, type Random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { allDone, background, type Pause } from '../background.ts';
import type { ActiveFault, FaultPlan, NemesisTarget } from '../fault.ts';
import { planNumber } from '../fault-plan.ts';
import { endAll } from '../hold.ts';
import { weigh, type Finding } from '../effects/measure.ts';
import { findReturn, killNode, type Victim } from './victim.ts';

/** Kills `node`, keeps it down for `downMs`, and starts it again. Does nothing when it is down already. */
export type Bounce = (node: NodeId, downMs: number) => Promise<void>;

/** Runs several concurrent loops that each kill one node at a time, so that up to half of the nodes are down. */
export function storm(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const seed = planNumber(plan, 'seed');
  const killers = Math.ceil(target.nodes.length / 2);
  const killer = async (source: Random, first: boolean, pause: Pause, bounce: Bounce) => {
    for (let goOn = first || (await pause(gap(source))); goOn; goOn = await pause(gap(source))) {
      await bounce(source.pick(target.nodes), 20 + source.int(480));
    }
  };
  return repeating(target, { nodes: target.nodes, killers }, (pause, bounce) =>
    allDone(Array.from({ length: killers }, (_, i) => killer(random(seed, 'storm', i), i === 0, pause, bounce))),
  );
}

const gap = (source: Random): number => 50 + source.int(600);

/**
 * Kills each leader soon after its election, and while there is none, restarts voters in the middle of the election. Finds
 * servers that forget votes or parts of their log in a crash.
 */
export function unseat(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const source = random(planNumber(plan, 'seed'), 'unseat');
  return repeating(target, { nodes: target.nodes }, async (pause, bounce) => {
    let goOn = true;
    while (goOn) {
      const [leader] = await target.leaders();
      if (leader === undefined) {
        await bounce(source.pick(target.nodes), source.int(40));
        goOn = await pause(20 + source.int(130));
      } else if ((goOn = await pause(20 + source.int(280)))) {
        await bounce(leader, source.int(40));
      }
    }
  });
}

/** Runs `work`, which kills and restarts nodes, until the fault ends. */
export function repeating(
  target: NemesisTarget,
  done: ActiveFault['done'],
  work: (pause: Pause, bounce: Bounce) => Promise<unknown>,
): Promise<ActiveFault> {
  const down = new Set<NodeId>();
  const held = new Set<Victim>();
  const findings: { subject: NodeId; finding: Finding }[] = [];
  const working = background(target.clock, async (pause) => {
    await work(pause, async (node, downMs) => {
      if (down.has(node) || target.mayKill([node]).length === 0) return;
      down.add(node);
      const victim = await killNode(target, node);
      held.add(victim);
      await pause(downMs);
      await victim.release();
      held.delete(victim);
      findings.push({ subject: node, finding: await findReturn(target, victim) });
      down.delete(node);
    });
  });
  return Promise.resolve({
    done,
    async observe() {
      await working.stop();
      const evidence = weigh(findings);
      return { ...evidence, detail: `${String(findings.length)} kills: ${evidence.detail}` };
    },
    undo: () => endAll(working, held),
  });
}
