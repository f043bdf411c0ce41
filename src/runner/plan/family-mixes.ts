/** The scenarios of `clew test` for each family of systems. A slow system has time for only the first few of a list. */

import type { ScenarioName } from '../../../nemesis/scenarios/library.ts';
import type { Family } from '../../definitions/protocol.ts';
import { scenarioMixes, type ScenarioMix } from '../../../nemesis/scenarios/mixes.ts';

const { test } = scenarioMixes;

/** Begins with `first`, and goes on with the other scenarios of every test. */
const beginningWith = (...first: readonly ScenarioName[]): ScenarioMix => ({
  ...test,
  first: [...first, ...test.first.filter((name) => !first.includes(name))],
  firstConditions: ['slowDisks', 'divergingClocks', 'movingData'],
  random: [...new Set([...test.random, ...first])],
});

const leaderless: ScenarioMix = {
  ...beginningWith(
    'isolatedNode',
    'writesOnBothSides',
    'clockJumpsUnderLoad',
    'movingSessions',
    'bareMajority',
    'rotatingIsolation',
    'shiftingMajority',
    'deafNode',
    'crashBetweenMajorities',
    'crashesInSyncs',
  ),
  omitted: [
    'deposedLeader',
    'divergingLogs',
    'laggardLeads',
    'deafLeader',
    'crashInElection',
    'sharedVoter',
    'interruptedCommand',
    'leaderBehindProxies',
    'leaderHandsOver',
    'leaderLeaves',
  ],
};

export const familyMixes: Readonly<Record<Family, ScenarioMix>> = {
  leader: beginningWith(
    'divergingLogs',
    'bareMajority',
    'clockJumpsUnderLoad',
    'laggardLeads',
    'deafLeader',
    'staleLease',
  ),
  leaderless,
  coordinator: beginningWith('coordinatorCrash', 'clockJumpsUnderLoad'),
  /** A node that has fallen behind has to take its state from peers that may lie. */
  byzantine: beginningWith('farBehind', 'clockJumpsUnderLoad', 'muteNode'),
  /** Each partition forks the chain, so it gets a second one. */
  chain: { ...leaderless, first: ['writesOnBothSides', ...leaderless.first] },
};

/** Its clock has none to diverge from. */
export const singleNodeMix: ScenarioMix = { ...beginningWith('clockJumpsUnderLoad'), firstConditions: [] };

/**
 * For a simulated protocol, whose first scenarios fill most of its test. TCP hides duplicates from servers, and a real
 * cluster would spend time on starting and ending that fault for each scenario.
 */
export const withDuplicates = (mix: ScenarioMix): ScenarioMix => ({
  ...mix,
  firstConditions: [...mix.firstConditions, 'duplicates'],
});
