/**
 * The kill shape `last-words`. Each leader in turn is killed after its last messages were sent to only one follower.
 * That follower receives them late, just before the next leader is elected, while its disk is still busy. This finds
 * servers that treat an earlier leader's entries as durable or committed.
 */

import { isLeading } from '../../src/core/roles.ts';
import { random, type Random } from '../../src/core/random.ts';
import type { Edge } from '../../src/cluster/faults.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { lookEveryMs, until, type Pause } from '../background.ts';
import type { ActiveFault, FaultPlan, NemesisTarget } from '../fault.ts';
import { planNumber } from '../fault-plan.ts';
import { holdAll, releaseAll } from '../hold.ts';
import { repeating, type Bounce } from './repeated-kills.ts';

/** How long to wait for a leader or a candidate; there may be none. */
const leaderTimeoutMs = 1000;

/** `syncMs` is the minimum duration of a sync during the fault; 0 leaves syncs unchanged. */
export const drawLastWords = (random: Random): FaultPlan => ({
  shape: 'last-words',
  seed: random.int(2 ** 31),
  syncMs: random.pick([0, 20, 50, 50]),
});

export async function lastWords(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const source = random(planNumber(plan, 'seed'), 'last words');
  const syncMs = planNumber(plan, 'syncMs');
  const slow = await holdAll(syncMs > 0 ? target.nodes : [], async (node) => ({
    release: await target.addDiskTrouble(node, { kind: 'slow', syncMs }),
  }));
  const fault = await repeating(target, { nodes: target.nodes, syncMs }, async (pause, bounce) => {
    do await silence(target, source, syncMs, pause, bounce);
    while (await pause(source.int(100)));
  });
  return {
    ...fault,
    async undo() {
      await releaseAll(slow);
      return fault.undo();
    },
  };
}

/** One round: lets the leader reach only one follower, kills the leader, and then delivers its delayed messages. */
async function silence(target: NemesisTarget, source: Random, syncMs: number, pause: Pause, bounce: Bounce) {
  await until(pause, async () => (await target.leaders()).length > 0, leaderTimeoutMs);
  // If there is no leader, any node will do.
  const [leader = source.pick(target.nodes)] = await target.leaders();
  const others = target.nodes.filter((node) => node !== leader);
  const receiver = source.pick(others);
  const cutOff = others.filter((node) => node !== receiver);
  const late = await target.addClog([[leader, receiver]]);
  try {
    const lost = await target.addCut(cutOff.map((node): Edge => [leader, node]));
    try {
      await pause(20 + source.int(100));
      await bounce(leader, source.int(40));
    } finally {
      await lost();
    }
    await until(pause, () => anyLeaderOrCandidate(target), leaderTimeoutMs);
    await pause(source.int(syncMs + lookEveryMs));
  } finally {
    await late();
  }
}

/** Whether any node is leader or candidate. */
async function anyLeaderOrCandidate(target: NemesisTarget): Promise<boolean> {
  const isRunning = (node: NodeId): boolean => target.state(node).status === 'running';
  const seen = await Promise.all(target.nodes.filter(isRunning).map((node) => target.observe(node)));
  return seen.some((each) => each?.probes['role'] === 'candidate' || isLeading(each?.probes['role']));
}
