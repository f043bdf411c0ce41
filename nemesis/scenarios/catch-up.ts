/** Scenarios in which a node gets its state back, from its disk or from the leader. Ordinary runs seldom disturb that. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Release } from '../fault.ts';
import { writeUncommitted } from './failovers.ts';
import { interrupt, type Activity } from './interruptions.ts';
import { byLoad, catchUpOdds, durationsMs, failoverOdds, updateCounts } from './odds.ts';
import { hasSites, type SiteStage, type Stage } from './stage.ts';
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

export const anyFollower = (stage: Stage): NodeId => othersThan(stage, leaderOf(stage))[0] ?? '';

/** The node stays up, and misses updates. Without the resets, TCP would deliver the whole backlog. */
export async function fallBehind(
  stage: Stage,
  node: NodeId,
  updates: number = updateCounts.farBehind,
): Promise<Release> {
  const { view, faults, load, wait, random } = stage;
  const wasLeader = view.leaders()[0] === node;
  const bringBack = await faults.takeOut('partition', [node]);
  stage.struck.add(node);
  if (wasLeader) await writeUncommitted(stage, node);
  await resetConnections(stage, node);
  if (wasLeader) await load.untilReplaced([node]);
  await load.write(wasLeader ? othersThan(stage, node) : [leaderOf(stage)], updates);
  await wait.sleep(random.pick(byLoad[load.kind].upkeepMs));
  load.nextKey();
  return bringBack;
}

export async function farBehind(stage: Stage): Promise<void> {
  const follower = anyFollower(stage);
  const bringBack = await fallBehind(stage, follower);
  await rejoin(stage, follower, bringBack, chance(stage, failoverOdds.crashInCatchUp.diverged));
}

/** A snapshot that is received into memory shows only in the responses to its chunks. */
function laterMessage({ random }: SiteStage, follower: NodeId): Target {
  let left: number = random.pick(catchUpOdds.messages);
  return { site: null, matches: (node, { kind }) => node === follower && kind === 'message' && left-- === 0 };
}

/** Without sites, only the time since its return suggests that the node has not finished. */
const soonAfter = (stage: Stage, node: NodeId, bringBack: Release): Promise<Held> =>
  bringBackBriefly(stage, bringBack).then(() => ({ node, release: noRelease }));

/** A follower that has not finished still lags, so further turns need no updates. */
export async function interruptedCatchUp(stage: Stage): Promise<void> {
  const node = chance(stage, catchUpOdds.wasLeader) ? leaderOf(stage) : anyFollower(stage);
  const heal = await fallBehind(stage, node, stage.random.pick(catchUpOdds.missedUpdates));
  const enter: Activity['enter'] = (stops, endFault) => {
    if (!hasSites(stage)) return soonAfter(stage, node, endFault ?? heal);
    const target = (chance(stage, catchUpOdds.atFile) ? catchingUp : laterMessage)(stage, node);
    return holdDuring(stage, target, stops, driveCatchUp(stage, node, endFault ?? heal));
  };
  await interrupt(stage, { name: 'catchUp', enter });
}

/** A node that has a new version may start with that, so this also interrupts upgrades. */
export async function interruptedRecovery(stage: Stage): Promise<void> {
  const { view, load, random } = stage;
  const [node = '', ...others] = othersThan(stage);
  const crash = async (endFault: Release | null): Promise<Release> => {
    if (endFault !== null && !view.isUp(node)) return endFault;
    await endFault?.();
    await load.burst('update', leaderOf(stage), updateCounts.racing, random.pick(durationsMs.afterCommand));
    const restart = await remove(stage, 'crash', [node]);
    if (endFault === null && chance(stage, catchUpOdds.missesWhileDown) && (await load.untilServed(others)))
      await load.write(others, updateCounts.whileDown);
    return restart;
  };
  const enter: Activity['enter'] = async (stops, endFault) => {
    const restart = await crash(endFault);
    if (!hasSites(stage)) return soonAfter(stage, node, restart);
    const target = someCall(stage, (_site, at) => at === node);
    return holdDuring(stage, target, stops, async (isHeld) => {
      await restart();
      await stage.untilListens(node, isHeld);
      await stage.wait.until(isHeld, stage.wait.failoverMs());
    });
  };
  await interrupt(stage, { name: 'recovery', enter });
}
