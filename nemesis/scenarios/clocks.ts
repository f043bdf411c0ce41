/** Wrong wall clocks: during other scenarios, and as scenarios of their own. Monotonic clocks and timers stay true. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultPlan, Release } from '../fault.ts';
import { clockSkews } from './odds.ts';
import type { Stage } from './stage.ts';
import { keepCalling, leaderOf, logUniform, noRelease, othersThan, remove, startSampled } from './steps.ts';

/** Its effect is only sampled: waiting for a drift to grow would hold up the other faults. */
const skew = async (stage: Stage, nodes: readonly NodeId[], plan: FaultPlan): Promise<Release> =>
  nodes.length === 0 ? noRelease : startSampled(stage, 'clock', { ...plan, nodes: nodes.toSorted() });

const jump = (stage: Stage, direction: number, range: keyof typeof clockSkews.offsetsMs): FaultPlan => ({
  shape: 'jump',
  offsetMs: direction * Math.round(logUniform(stage, clockSkews.offsetsMs[range])),
});

/** Some clocks are ahead, and others behind. One of the two groups may get there by drifting. */
export async function divergeClocks(stage: Stage): Promise<readonly Release[]> {
  const { random } = stage;
  const nodes = othersThan(stage);
  const size = Math.max(1, nodes.length >> 1);
  const direction = random.pick([-1, 1]);
  const opposite =
    random.next() < clockSkews.driftProbability && stage.faults.allows('clock.drift')
      ? { shape: 'drift', rate: 1 - direction * random.pick(clockSkews.drifts) }
      : jump(stage, -direction, 'any');
  return [
    await skew(stage, nodes.slice(0, size), jump(stage, direction, 'any')),
    await skew(stage, nodes.slice(size, 2 * size), opposite),
  ];
}

/**
 * The leader's clock jumps forwards and backwards while the cluster serves. So clients hold leases at that moment, which
 * they seldom do just after an outage.
 */
export async function clockJumpsUnderLoad(stage: Stage): Promise<void> {
  for (const direction of [1, -1, 1, -1]) {
    await stage.load.call('update');
    const reset = await skew(stage, [leaderOf(stage)], jump(stage, direction, 'beyondLeases'));
    await keepCalling(stage, clockSkews.jumpLastsMs);
    await reset();
  }
}

/** The clocks stay as far apart as `maxClockSkewMs` allows, for longer than the system may take to recover. */
export async function declaredSkew(stage: Stage): Promise<void> {
  const nodes = othersThan(stage);
  // With a third of the clocks true, no majority has the same time. The fault cuts each offset down to its bound.
  for (const [third, direction] of [1, -1].entries())
    await skew(
      stage,
      nodes.filter((_, i) => i % 3 === third),
      { shape: 'jump', offsetMs: direction * Number.MAX_SAFE_INTEGER },
    );
  await keepCalling(stage, stage.wait.beyondRecoveryMs());
  await stage.load.untilRecovered(nodes);
  await stage.untilAllServed();
}

/** The leader is cut off or paused with its clock set back, so by that clock its lease outlasts the failover. */
export async function staleLease(stage: Stage): Promise<void> {
  const { load, wait } = stage;
  const leader = leaderOf(stage);
  // In the other order, the leader would renew its lease by the wrong clock.
  const bringBack = await remove(stage, 'suspend', [leader]);
  await skew(stage, [leader], jump(stage, -1, 'beyondLeases'));
  await load.untilReplaced([leader]);
  load.start('read', leader);
  await wait.sleep(wait.failoverMs() / 4);
  await bringBack();
}
