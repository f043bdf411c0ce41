/** The scenarios of each kind of run. A policy refers to these mixes. They have no weights, since tuned ones found no more. */

import type { firstConditions } from './conditions.ts';
import type { ScenarioName } from './library.ts';
import type { ScenarioPlan } from './plan.ts';

/** What `resolveScenarios` draws a `ScenarioPlan` from. A list of numbers is drawn from uniformly. */
export interface ScenarioMix extends Pick<
  ScenarioPlan,
  'faults' | 'fillsTable' | 'firstAreHardest' | 'checksReplicas' | 'ending'
> {
  /** A workload that can't be directed gets a steady load. */
  readonly load: ScenarioPlan['load'];
  readonly usesSites: boolean;
  readonly hasEssentials: boolean;
  /** That a run begins with a crash. What the set-up has made may so far be only in the logs, and any election would settle it. */
  readonly crashFirstProbability: number;
  readonly first: readonly ScenarioName[];
  readonly firstConditions: readonly (keyof typeof firstConditions)[];
  readonly random: readonly ScenarioName[];
  /** These don't fit the system, so they are not played as essentials or extra steps either. */
  readonly omitted?: readonly ScenarioName[];
  /** Each run has these, besides those that it draws. */
  readonly conditions?: readonly string[];
  /** Some runs of a campaign on servers play it with the clock skew of tests. */
  readonly maySkewClocks?: boolean;
  /** A run that draws 0 draws no conditions either. */
  readonly extraStepProbabilities: readonly number[];
  /** That a run has a kind of extra step or condition. Bugs hide behind each other, and a step may prevent what another needs. */
  readonly enabledProbability: number;
  readonly outagesMs: readonly number[];
}

/** A test goes on with these in this order, since a slow system has time for only the first few. */
const firstScenarios: readonly ScenarioName[] = [
  'deposedLeader',
  'majorityCrash',
  'divergingLogs',
  'bareMajority',
  'laggardLeads',
  'deafLeader',
  'muteNode',
  'crashInElection',
  'sharedVoter',
  'crashInRecovery',
  'storm',
  'leaderHandsOver',
  'leaderLeaves',
  'minorityShrinks',
  'minorityGrows',
  'lateMessages',
  // A crash may spare what was not synced, so one try is often in vain.
  'sharedVoter',
  'connectedMinority',
];

/** One early run of a campaign plays what its other early runs may never draw. Restarts come last, since a run has only a few. */
const tour: readonly ScenarioName[] = [
  'interruptedCatchUp',
  'slowSync',
  'clockJump',
  'changeMembers',
  'slowNode',
  'breakConnection',
  'deafLeader',
  'partialCut',
  'oneWayCut',
  'crashAfterCommand',
  'rollingRestart',
];

/** The scenarios of a plain run. */
const basic: readonly ScenarioName[] = [
  'deposedLeader',
  'divergingLogs',
  'laggardLeads',
  'majorityCrash',
  'lateMessages',
  'interruptedCommand',
  'leaderBehindProxies',
  'crashOfAllRoles',
];

/** For failovers under either load. */
const common: readonly ScenarioName[] = [
  ...basic,
  'tierCut',
  'bareMajority',
  'sharedVoter',
  'deafLeader',
  'muteNode',
  'powerOutage',
  'changeMembers',
  'minorityShrinks',
  'minorityGrows',
  'rollingRestart',
  'crashAfterCommand',
];
const underSteadyLoad: readonly ScenarioName[] = [
  ...common,
  'crashInElection',
  'crashInRecovery',
  'farBehind',
  'interruptedCatchUp',
  'storm',
  'connectedMinority',
  'leaderHandsOver',
  'leaderLeaves',
  'longOutages',
  'flappingLinks',
  'restart',
  'anyFault',
];
/** One for each row of the table of pairs. */
const interruptions: readonly ScenarioName[] = [
  'interruptedElection',
  'interruptedNewLeader',
  'interruptedCatchUp',
  'interruptedSnapshot',
  'interruptedRecovery',
  'interruptedMemberChange',
];
const atSites: readonly ScenarioName[] = [
  'atFunction',
  'atCommonCall',
  'atRareCall',
  'inCommand',
  'crashInMaintenance',
  'crashAfterCommand',
  'cleanRestart',
];
const onBadDisk: readonly ScenarioName[] = [
  'syncFails',
  'fileIsCorrupted',
  'snapshotIsCorrupted',
  'writeFails',
  'diskHangs',
  'dataIsLost',
];

/** What may be added to a scenario. The last three are scenarios themselves, which then overlap it. */
export const extraSteps: readonly ScenarioName[] = [
  'restart',
  'cleanRestart',
  'suspend',
  'slowSync',
  'slowNode',
  'partialCut',
  'oneWayCut',
  'flappingLinks',
  'delayMessages',
  'breakConnection',
  'blackholeConnection',
  'clockJump',
  'command',
  'leaveAndJoin',
  'leaderHandsOver',
  'callBurst',
  'holdThread',
  'anyFault',
  'deposedLeader',
  'divergingLogs',
  'majorityCrash',
];

const steady: ScenarioMix = {
  load: 'steady',
  faults: 'bundled',
  usesSites: false,
  hasEssentials: false,
  crashFirstProbability: 0,
  first: [],
  firstConditions: [],
  firstAreHardest: false,
  random: [],
  extraStepProbabilities: [0],
  enabledProbability: 0.5,
  checksReplicas: false,
  outagesMs: [0],
  ending: {},
};
const extraStepProbabilities = [0, 0, 0.1, 0.2, 0.4];

const failovers: ScenarioMix = { ...steady, random: underSteadyLoad, extraStepProbabilities, maySkewClocks: true };
const firstFailovers: ScenarioMix = {
  ...failovers,
  maySkewClocks: false,
  hasEssentials: true,
  first: firstScenarios,
  firstConditions: ['slowDisks'],
  firstAreHardest: true,
  ending: { mayOverrun: true },
};
const endingOfTests = { mayOverrun: true, triesEachKind: true };
const longOutages: ScenarioMix = {
  ...steady,
  first: ['longOutages'],
  outagesMs: [10_000, 20_000, 40_000, 70_000, 120_000],
};

const directed: ScenarioMix = {
  ...steady,
  load: 'directed',
  faults: 'primitive',
  usesSites: true,
  ending: { limitsRestarts: true, callsMax: 700 },
};
const directedFailovers: ScenarioMix = {
  ...directed,
  checksReplicas: true,
  maySkewClocks: true,
  ending: { ...directed.ending, lastStartMs: 120_000 },
};
const failoversAtSites: ScenarioMix = {
  ...directedFailovers,
  crashFirstProbability: 0.4,
  random: [...common, ...interruptions, 'crashInMaintenance', 'slowSync', 'partialCut', 'blackholeConnection'],
  extraStepProbabilities,
};

/** The scenarios of a directed mix, for a system that has neither sites nor a directed load. */
export const undirected = ({ first, random, conditions = [] }: ScenarioMix): ScenarioMix => ({
  ...steady,
  first,
  random,
  conditions,
});

/** Adds the clock skew of tests. A mix without extra steps concentrates on a few scenarios, and gets no others. */
export const withClockSkew = (mix: ScenarioMix): ScenarioMix => ({
  ...mix,
  firstConditions: [...mix.firstConditions, 'divergingClocks'],
  random: mix.extraStepProbabilities.some((probability) => probability > 0)
    ? [...mix.random, 'clockJumpsUnderLoad', 'staleLease']
    : mix.random,
});

export const scenarioMixes = {
  /** A test is a single run, so it can't leave an extra step to another, and has time for no longer outage. `familyMixes` builds on this. */
  test: {
    ...firstFailovers,
    fillsTable: true,
    random: [...underSteadyLoad, 'denseBurst'],
    extraStepProbabilities: [0.5],
    enabledProbability: 1,
    outagesMs: [12_000],
    ending: endingOfTests,
  },
  badDiskTest: {
    ...steady,
    first: onBadDisk,
    firstAreHardest: true,
    random: onBadDisk,
    ending: endingOfTests,
  },
  /** Single faults, each at a system that serves. A single node gets few other scenarios. */
  faultTable: { ...steady, first: ['denseBurst', 'clockJumpsUnderLoad'], fillsTable: true },
  firstFailovers,
  failovers,
  longOutages,
  /** A timeout fires in every outage that is longer. */
  longestOutages: { ...longOutages, firstAreHardest: true, outagesMs: [Math.max(...longOutages.outagesMs)] },
  sites: { ...directed, random: atSites },
  /** One outage may come just after a sync, so the opening has several. */
  firstSites: { ...directed, first: ['powerOutage'], random: atSites },
  renames: { ...directed, random: ['crashBetweenRenames'] },
  /** A plain failover first measures the timeouts, which the durations follow. Storms seldom abandon a change of the members. */
  storms: { ...directedFailovers, first: ['bareMajority', 'minorityShrinks'], random: ['storm'] },
  interruptions: { ...directedFailovers, first: ['bareMajority'], random: interruptions },
  connectedMinorities: { ...directedFailovers, random: ['connectedMinority'] },
  /** Only scenarios with elections. A few catch-ups would use up the run's calls. */
  stalledSyncs: {
    ...directedFailovers,
    random: ['deposedLeader', 'divergingLogs', 'laggardLeads', 'bareMajority', 'interruptedElection'],
    conditions: ['stalledSyncs'],
  },
  failoversAtSites,
  plainFailovers: { ...failoversAtSites, random: basic, extraStepProbabilities: [0] },
  everyStep: { ...failoversAtSites, crashFirstProbability: 0, first: tour },
  badDisk: { ...directedFailovers, random: onBadDisk, maySkewClocks: false },
} satisfies Record<string, ScenarioMix>;
