/**
 * The kill shape `forgotten-messages`, for systems whose nodes lose their state in a crash. A node is killed just after
 * it has changed its role, and what it sent about that arrives only when it has recovered without any memory of it. If
 * the receiver changes its role in turn, the same happens to it. This finds protocols that count messages of a sender's
 * earlier incarnation (Michael, Ports, Sharma and Szekeres, "Recovering Shared Objects Without Stable Storage", 2017).
 */

import type { Edge } from '../../src/cluster/faults.ts';
import { random, type Random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { until, type Pause } from '../background.ts';
import type { ActiveFault, FaultPlan, NemesisTarget, Release } from '../fault.ts';
import { planNumber } from '../fault-plan.ts';
import { holdTogether } from '../hold.ts';
import { repeating, type Bounce } from './repeated-kills.ts';
import { mute } from '../topology.ts';

/** How long to wait for a leader, or for a node to notice that it has none. */
const electionTimeoutMs = 1500;
/** Longer than a recovery usually takes. */
const delaysMs = [150, 300, 500] as const;
const killsMax = 5;
/** The slowest rate of the `clock` fault. */
const slowRate = 0.7;

export const drawForgottenMessages = (random: Random): FaultPlan => ({
  shape: 'forgotten-messages',
  seed: random.int(2 ** 31),
});

export function forgottenMessages(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const source = random(planNumber(plan, 'seed'), 'forgotten messages');
  return repeating(target, { nodes: target.nodes }, async (pause, bounce) => {
    do await round(target, source, pause, bounce);
    while (await pause(source.int(200)));
  });
}

async function round(target: NemesisTarget, source: Random, pause: Pause, bounce: Bounce): Promise<void> {
  await until(pause, async () => (await target.leaders()).length > 0, electionTimeoutMs);
  const [leader] = await target.leaders();
  const [first, second] = source.shuffle(target.nodes.filter((node) => node !== leader));
  if (leader === undefined || first === undefined || second === undefined) return;
  const delayMs = source.pick(delaysMs);
  const probe = async (node: NodeId, name: string): Promise<unknown> => (await target.observe(node))?.probes[name];
  const changes = async (node: NodeId, name: string, timeoutMs: number): Promise<boolean> => {
    const before = await probe(node, name);
    return until(pause, async () => (await probe(node, name)) !== before, timeoutMs);
  };
  /** What `from` sends reaches only `to`, and late. Messages in flight stay late after this is released. */
  const late = (from: NodeId, to: NodeId) => async (): Promise<Release> => {
    const others = mute(from, target.nodes).filter(([, receiver]) => receiver !== to);
    const edges: readonly Edge[] = [[from, to]];
    const { release } = await target.addShape([
      { edges, delayMs },
      { edges: others, loss: 1 },
    ]);
    return release;
  };

  // One follower stands for election. It needs the others to miss the leader too, but the leader must outlast that.
  let hasChanged = await during([late(first, second), () => target.addCut([[leader, first]])], async () => {
    const role = await probe(first, 'role');
    await changes(first, 'leader', electionTimeoutMs);
    // Its requests for votes must be arriving by the time that the others would grant them.
    if (await until(pause, async () => (await probe(first, 'role')) !== role, delayMs)) return true;
    const silent = [() => target.addTimerRate(leader, slowRate), () => target.addCut(mute(leader, target.nodes))];
    return during(silent, () => changes(first, 'role', electionTimeoutMs));
  });
  let [sender, receiver] = [first, second];
  for (let kills = 1 + source.int(killsMax); hasChanged && kills > 0; kills--) {
    const [killed, next] = [sender, receiver];
    await bounce(killed, 1);
    await until(pause, async () => ((await probe(killed, 'role')) ?? 'recovering') !== 'recovering', delayMs);
    hasChanged = await during([late(next, killed)], () => changes(next, 'role', delayMs + 100));
    [sender, receiver] = [next, killed];
  }
}

async function during<T>(holds: readonly (() => Promise<Release>)[], work: () => Promise<T>): Promise<T> {
  const { release } = await holdTogether(holds);
  try {
    return await work();
  } finally {
    await release();
  }
}
