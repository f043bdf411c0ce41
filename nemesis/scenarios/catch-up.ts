/** Scenarios in which a node gets its state back, from its disk or from the leader. Ordinary runs seldom disturb that. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { writeUncommitted } from './failovers.ts';
import { interrupt, type Activity } from './interruptions.ts';
import { byLoad, catchUpParameters, durationsMs, failoverParameters, updateCounts } from './parameters.ts';
import { hasSites, type SiteContext, type ScenarioContext } from './context.ts';
import {
  bringBackBriefly,
  catchingUp,
  chance,
  driveCatchUp,
  holdDuring,
  leaderOf,
  noRelease,
  othersThan,
  rejoin,
  remove,
  resetConnections,
  someCall,
  type Held,
  type Target,
} from './steps.ts';

export const anyFollower = (context: ScenarioContext): NodeId => othersThan(context, leaderOf(context))[0] ?? '';

/** The node stays up, and misses updates. Without the resets, TCP would deliver the whole backlog. */
export async function fallBehind(
  context: ScenarioContext,
  node: NodeId,
  updates: number = updateCounts.farBehind,
): Promise<Release> {
  const { view, faults, load, wait, random } = context;
  const wasLeader = view.leaders()[0] === node;
  const bringBack = await faults.takeOut('partition', [node]);
  context.affected.add(node);
  if (wasLeader) await writeUncommitted(context, node);
  await resetConnections(context, node);
  if (wasLeader) await load.untilReplaced([node]);
  await load.write(wasLeader ? othersThan(context, node) : [leaderOf(context)], updates);
  await wait.sleep(random.pick(byLoad[load.kind].upkeepMs));
  load.nextKey();
  return bringBack;
}

export async function farBehind(context: ScenarioContext): Promise<void> {
  const follower = anyFollower(context);
  const bringBack = await fallBehind(context, follower);
  await rejoin(context, follower, bringBack, chance(context, failoverParameters.crashInCatchUp.diverged));
}

/** A snapshot that is received into memory shows only in the responses to its chunks. */
function laterMessage({ random }: SiteContext, follower: NodeId): Target {
  let left: number = random.pick(catchUpParameters.messages);
  return { site: null, matches: (node, { kind }) => node === follower && kind === 'message' && left-- === 0 };
}

/** Without sites, only the time since its return suggests that the node has not finished. */
const soonAfter = (context: ScenarioContext, node: NodeId, bringBack: Release): Promise<Held> =>
  bringBackBriefly(context, bringBack).then(() => ({ node, release: noRelease }));

/** A follower that has not finished still lags, so further turns need no updates. */
export async function interruptedCatchUp(context: ScenarioContext): Promise<void> {
  const node = chance(context, catchUpParameters.wasLeader) ? leaderOf(context) : anyFollower(context);
  const heal = await fallBehind(context, node, context.random.pick(catchUpParameters.missedUpdates));
  const enter: Activity['enter'] = (stops, endFault) => {
    if (!hasSites(context)) return soonAfter(context, node, endFault ?? heal);
    const target = (chance(context, catchUpParameters.atFile) ? catchingUp : laterMessage)(context, node);
    return holdDuring(context, target, stops, driveCatchUp(context, node, endFault ?? heal));
  };
  await interrupt(context, { name: 'catchUp', enter });
}

/** A node that has a new version may start with that, so this also interrupts upgrades. */
export async function interruptedRecovery(context: ScenarioContext): Promise<void> {
  const { view, load, random } = context;
  const [node = '', ...others] = othersThan(context);
  const crash = async (endFault: Release | null): Promise<Release> => {
    if (endFault !== null && !view.isUp(node)) return endFault;
    await endFault?.();
    await load.burst('update', leaderOf(context), updateCounts.racing, random.pick(durationsMs.afterCommand));
    const restart = await remove(context, 'crash', [node]);
    if (endFault === null && chance(context, catchUpParameters.missesWhileDown) && (await load.untilServed(others)))
      await load.write(others, updateCounts.whileDown);
    return restart;
  };
  const enter: Activity['enter'] = async (stops, endFault) => {
    const restart = await crash(endFault);
    if (!hasSites(context)) return soonAfter(context, node, restart);
    const target = someCall(context, (_site, at) => at === node);
    return holdDuring(context, target, stops, async (isHeld) => {
      await restart();
      await context.untilListens(node, isHeld);
      await context.wait.until(isHeld, context.wait.failoverMs());
    });
  };
  await interrupt(context, { name: 'recovery', enter });
}
