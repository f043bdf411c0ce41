/** Wrong wall clocks: during other scenarios, and as scenarios of their own. Monotonic clocks and timers stay true. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultPlan, Release } from '../fault.ts';
import { clockSkews } from './parameters.ts';
import type { ScenarioContext } from './context.ts';
import { keepCalling, leaderOf, logUniform, noRelease, othersThan, remove, startSampled } from './steps.ts';

/** Its effect is only sampled: waiting for a drift to grow would hold up the other faults. */
const skew = async (context: ScenarioContext, nodes: readonly NodeId[], plan: FaultPlan): Promise<Release> =>
  nodes.length === 0 ? noRelease : startSampled(context, 'clock', { ...plan, nodes: nodes.toSorted() });

const jump = (context: ScenarioContext, direction: number, range: keyof typeof clockSkews.offsetsMs): FaultPlan => ({
  shape: 'jump',
  offsetMs: direction * Math.round(logUniform(context, clockSkews.offsetsMs[range])),
});

/** Some clocks are ahead, and others behind. One of the two groups may get there by drifting. */
export async function divergeClocks(context: ScenarioContext): Promise<readonly Release[]> {
  const { random } = context;
  const nodes = othersThan(context);
  const size = Math.max(1, nodes.length >> 1);
  const direction = random.pick([-1, 1]);
  const opposite =
    random.next() < clockSkews.driftProbability && context.faults.allows('clock.drift')
      ? { shape: 'drift', rate: 1 - direction * random.pick(clockSkews.drifts) }
      : jump(context, -direction, 'any');
  return [
    await skew(context, nodes.slice(0, size), jump(context, direction, 'any')),
    await skew(context, nodes.slice(size, 2 * size), opposite),
  ];
}

/**
 * The leader's clock jumps forwards and backwards while the cluster serves. So clients hold leases at that moment, which
 * they seldom do just after an outage.
 */
export async function clockJumpsUnderLoad(context: ScenarioContext): Promise<void> {
  for (const direction of [1, -1, 1, -1]) {
    await context.load.call('update');
    const reset = await skew(context, [leaderOf(context)], jump(context, direction, 'beyondLeases'));
    await keepCalling(context, clockSkews.jumpLastsMs);
    await reset();
  }
}

/** The clocks stay as far apart as `maxClockSkewMs` allows, for longer than the system may take to recover. */
export async function declaredSkew(context: ScenarioContext): Promise<void> {
  const nodes = othersThan(context);
  // With a third of the clocks true, no majority has the same time. The fault cuts each offset down to its bound.
  for (const [third, direction] of [1, -1].entries())
    await skew(
      context,
      nodes.filter((_, i) => i % 3 === third),
      { shape: 'jump', offsetMs: direction * Number.MAX_SAFE_INTEGER },
    );
  await keepCalling(context, context.wait.beyondRecoveryMs());
  await context.load.untilRecovered(nodes);
  await context.untilAllServed();
}

/** The leader is cut off or paused with its clock set back, so by that clock its lease outlasts the failover. */
export async function staleLease(context: ScenarioContext): Promise<void> {
  const { load, wait } = context;
  const leader = leaderOf(context);
  // In the other order, the leader would renew its lease by the wrong clock.
  const bringBack = await remove(context, 'suspend', [leader]);
  await skew(context, [leader], jump(context, -1, 'beyondLeases'));
  await load.untilReplaced([leader]);
  load.start('read', leader);
  await wait.sleep(wait.failoverMs() / 4);
  await bringBack();
}
