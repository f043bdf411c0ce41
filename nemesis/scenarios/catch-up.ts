/** Scenarios in which a follower needs a snapshot. Its transfer takes many steps, and ordinary runs seldom disturb one. */

import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../systems/protocol.ts';
import type { Release } from '../fault.ts';
import { command } from './extra-steps.ts';
import { byLoad, catchUpOdds, failoverOdds, updateCounts } from './odds.ts';
import { hasSites, type SiteStage, type Stage } from './stage.ts';
import {
  bringBackBriefly,
  catchingUp,
  chance,
  clog,
  driveCatchUp,
  holdDuring,
  keepCalling,
  leaderOf,
  noRelease,
  othersThan,
  rejoin,
  remove,
  resetConnections,
  waysToRemove,
  type Target,
} from './steps.ts';

export const anyFollower = (stage: Stage): NodeId => othersThan(stage, leaderOf(stage))[0] ?? '';

/** The follower stays up, and misses many updates. Without the resets, TCP would deliver the whole backlog. */
export async function fallBehind(stage: Stage, follower: NodeId): Promise<Release> {
  const { faults, load, wait, random } = stage;
  const bringBack = await faults.takeOut('partition', [follower]);
  stage.struck.add(follower);
  await resetConnections(stage, follower);
  await load.write([leaderOf(stage)], updateCounts.farBehind);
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

/** Brings the follower back, and resolves in the middle of its catch-up. With sites, one of its threads then waits. */
async function beginCatchUp(stage: Stage, follower: NodeId, bringBack: Release): Promise<Release | null> {
  if (!hasSites(stage)) {
    await bringBackBriefly(stage, bringBack);
    return noRelease;
  }
  const target = (chance(stage, catchUpOdds.atFile) ? catchingUp : laterMessage)(stage, follower);
  const { node, release } = await holdDuring(stage, target, 'thread', driveCatchUp(stage, follower, bringBack));
  return node === null ? release().then(() => null) : release;
}

const outlastTimeout = (stage: Stage) =>
  keepCalling(stage, stage.random.pick(catchUpOdds.lengths) * stage.wait.failoverMs());

interface Interruption {
  readonly weight: number;
  readonly isPossible: (stage: Stage) => boolean;
  /** `resume` lets the follower's thread go on. Resolves to the end of the fault, if the follower is still out. */
  readonly run: (stage: Stage, follower: NodeId, resume: Release) => Promise<Release>;
}

const interruptions: Readonly<Record<string, Interruption>> = {
  crash: {
    weight: 3,
    isPossible: (stage) => waysToRemove(stage, 'crash').length > 0,
    run: (stage, follower) => remove(stage, 'crash', [follower]),
  },
  /** The leader retries while the first transfer is unfinished. */
  stall: {
    weight: 2,
    isPossible: (stage) => hasSites(stage) && stage.faults.allows('pause'),
    run: (stage, _follower, resume) => outlastTimeout(stage).then(() => resume),
  },
  /** The leader retries although the first transfer has succeeded. */
  lostResponses: {
    weight: 3,
    isPossible: ({ faults }) => faults.allows('clog'),
    async run(stage, follower, resume) {
      const edges = othersThan(stage, follower).map((peer) => [follower, peer] as const);
      const deliver = await clog(stage, edges);
      await resume();
      await outlastTimeout(stage);
      if (chance(stage, 0.5)) await resetConnections(stage, follower);
      return deliver;
    },
  },
  /** A newer snapshot arrives before the first is installed. */
  newerSnapshot: {
    weight: 1.5,
    isPossible: ({ faults }) => faults.allows('pause'),
    async run(stage, follower, resume) {
      const bringBack = await fallBehind(stage, follower);
      await bringBack();
      await keepCalling(stage, stage.wait.electionMs());
      return resume;
    },
  },
  /** Another leader begins the transfer anew, and needs the follower for its majority. */
  failover: {
    weight: 1.5,
    isPossible: (stage) => waysToRemove(stage, 'any').length > 0,
    async run(stage, _follower, resume) {
      const leader = leaderOf(stage);
      const bringBack = await remove(stage, 'any', [leader]);
      await resume();
      await stage.load.untilReplaced([leader], true);
      return bringBack;
    },
  },
  command: {
    weight: 1.5,
    isPossible: ({ faults }) => faults.commands('one').length > 0,
    run: (stage, follower, resume) => command(stage, follower).then(() => resume),
  },
};

export async function interruptedCatchUp(stage: Stage): Promise<void> {
  const follower = anyFollower(stage);
  const possible = Object.values(interruptions).filter(({ isPossible }) => isPossible(stage));
  let bringBack = await fallBehind(stage, follower);
  for (let turn = 0; turn < catchUpOdds.turns; turn++) {
    const interruption = pickWeighted(possible, stage.random);
    const resume = await beginCatchUp(stage, follower, bringBack);
    if (resume === null || interruption === undefined) return resume?.();
    const end = await interruption.run(stage, follower, resume);
    bringBack = () => resume().then(end);
  }
  await bringBack();
}
