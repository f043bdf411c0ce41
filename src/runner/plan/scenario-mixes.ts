/** The scenarios of each kind of run, with their weights. A policy refers to these mixes. */

import type { ScenarioName, Weights } from '../../../nemesis/scenarios/library.ts';
import type { ScenarioPlan } from '../../../nemesis/scenarios/plan.ts';

/** What `resolveScenarios` draws a `ScenarioPlan` from. A list of numbers is drawn from uniformly. */
export interface ScenarioMix extends Pick<
  ScenarioPlan,
  'faults' | 'firstAreHardest' | 'weighsCosts' | 'checksReplicas' | 'ending'
> {
  /** A workload that can't be directed gets a steady load. */
  readonly load: ScenarioPlan['load'];
  readonly usesSites: boolean;
  readonly hasEssentials: boolean;
  /** That a run begins with a crash. What the set-up has made may so far be only in the logs, and any election would settle it. */
  readonly crashFirstOdds: number;
  readonly first: readonly ScenarioName[];
  readonly weights: Weights;
  readonly weightsWithFunctions?: Weights;
  /** Each run has these, besides those that it draws. */
  readonly conditions?: readonly string[];
  /** A run that draws 0 draws no conditions either. */
  readonly extraStepOdds: readonly number[];
  /** That a run has a kind of extra step or condition. Bugs hide behind each other, and a step may prevent what another needs. */
  readonly enabledOdds: number;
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

/** These mostly restart nodes, which is what costs most in a run with sites. */
const rare = {
  bareMajority: 0.3,
  crashInElection: 1,
  powerOutage: 0.3,
  crashInRecovery: 0.3,
  sharedVoter: 0.3,
  rollingRestart: 0.4,
  crashAfterCommand: 0.7,
};
const ofTiers = { tierCut: 3, leaderBehindProxies: 3, crashOfAllRoles: 1 };
const common = {
  ...ofTiers,
  changeMembers: 1.5,
  minorityShrinks: 0.5,
  minorityGrows: 0.3,
  crashInMaintenance: 2,
  farBehind: 2,
  interruptedCatchUp: 3,
  deafLeader: 0.3,
  muteNode: 0.3,
  slowSync: 0.3,
  partialCut: 0.4,
};

/** By kind of run. A thread can be stale at far more places if functions are sites. */
const weights = {
  failovers: {
    ...Object.fromEntries(firstScenarios.map((name) => [name, 2])),
    ...ofTiers,
    leaderLeaves: 1,
    minorityShrinks: 1,
    minorityGrows: 0.5,
    changeMembers: 2,
    lateMessages: 1,
    interruptedCommand: 1,
    longOutages: 1,
    deafLeader: 0.5,
    farBehind: 0.5,
    interruptedCatchUp: 1,
    rollingRestart: 1,
    crashAfterCommand: 1,
    flappingLinks: 2,
    restart: 3,
    anyFault: 3,
    rapidFaults: 12,
    storm: 6,
    powerOutage: 1,
  },
  failoversAtFunctions: {
    ...rare,
    ...common,
    deposedLeader: 8,
    divergingLogs: 4,
    laggardLeads: 2,
    majorityCrash: 2,
    lateMessages: 3,
    interruptedCommand: 3,
  },
  failoversAtCalls: {
    ...rare,
    ...common,
    deposedLeader: 1,
    divergingLogs: 4,
    laggardLeads: 6,
    majorityCrash: 0.5,
    lateMessages: 0.5,
    interruptedCommand: 1,
  },
  badDisk: { syncFails: 3, fileIsCorrupted: 3, snapshotIsCorrupted: 4, writeFails: 1, diskHangs: 1, dataIsLost: 1 },
  sites: {
    atFunction: 6,
    atCommonCall: 1,
    atRareCall: 2,
    inCommand: 4,
    crashInMaintenance: 4,
    crashAfterCommand: 0.7,
    cleanRestart: 0.2,
  },
} satisfies Record<string, Weights>;

/** What may be added to a scenario. The last three are scenarios themselves, which then overlap it. */
export const extraSteps: Weights = {
  restart: 2,
  cleanRestart: 0.7,
  suspend: 2,
  slowSync: 3,
  slowNode: 0.7,
  partialCut: 2,
  oneWayCut: 1,
  flappingLinks: 1.5,
  delayMessages: 2,
  breakConnection: 2,
  clockJump: 0.5,
  command: 3,
  leaveAndJoin: 1.5,
  leaderHandsOver: 1.5,
  callBurst: 3,
  holdThread: 5,
  anyFault: 8,
  deposedLeader: 0.5,
  divergingLogs: 0.5,
  majorityCrash: 0.3,
};

const steady: ScenarioMix = {
  load: 'steady',
  faults: 'bundled',
  usesSites: false,
  hasEssentials: false,
  crashFirstOdds: 0,
  first: [],
  firstAreHardest: false,
  weights: {},
  weighsCosts: false,
  extraStepOdds: [0],
  enabledOdds: 0.5,
  checksReplicas: false,
  outagesMs: [0],
  ending: {},
};
const extraStepOdds = [0, 0, 0.1, 0.2, 0.4];

const failovers: ScenarioMix = { ...steady, weights: weights.failovers, extraStepOdds };
const firstFailovers: ScenarioMix = {
  ...failovers,
  hasEssentials: true,
  first: firstScenarios,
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
  weighsCosts: true,
  checksReplicas: true,
  ending: { ...directed.ending, lastStartMs: 120_000 },
};
const failoversAtSites: ScenarioMix = {
  ...directedFailovers,
  crashFirstOdds: 0.4,
  weights: weights.failoversAtCalls,
  weightsWithFunctions: weights.failoversAtFunctions,
  extraStepOdds,
};
const onlyBasic = (all: Weights): Weights => Object.fromEntries(basic.map((name) => [name, all[name]]));

/** The scenarios of a directed mix, for a system that has neither sites nor a directed load. */
export const undirected = ({ first, weights: own, conditions = [] }: ScenarioMix): ScenarioMix => ({
  ...steady,
  first,
  weights: own,
  conditions,
});

export const scenarioMixes = {
  /** A test is a single run, so it can't leave an extra step to another, and has time for no longer outage. */
  test: { ...firstFailovers, extraStepOdds: [0.5], enabledOdds: 1, outagesMs: [12_000], ending: endingOfTests },
  badDiskTest: {
    ...steady,
    first: Object.keys(weights.badDisk) as ScenarioName[],
    firstAreHardest: true,
    weights: weights.badDisk,
    ending: endingOfTests,
  },
  firstFailovers,
  failovers,
  longOutages,
  /** A timeout fires in every outage that is longer. */
  longestOutages: { ...longOutages, firstAreHardest: true, outagesMs: [Math.max(...longOutages.outagesMs)] },
  sites: { ...directed, weights: weights.sites },
  /** One outage may come just after a sync, so the opening has several. */
  firstSites: { ...directed, first: ['powerOutage'], weights: weights.sites },
  renames: { ...directed, weights: { crashBetweenRenames: 1 } },
  /** A plain failover first measures the timeouts, which the durations follow. Storms seldom abandon a change of the members. */
  storms: { ...directedFailovers, first: ['bareMajority', 'minorityShrinks'], weights: { storm: 1 } },
  connectedMinorities: { ...directedFailovers, weights: { connectedMinority: 1 } },
  /** Only scenarios with elections. A few catch-ups would use up the run's calls. */
  stalledSyncs: {
    ...directedFailovers,
    weights: { deposedLeader: 2, divergingLogs: 2, laggardLeads: 2, bareMajority: 1, crashInElection: 1 },
    conditions: ['stalledSyncs'],
  },
  failoversAtSites,
  plainFailovers: {
    ...failoversAtSites,
    weights: onlyBasic(weights.failoversAtCalls),
    weightsWithFunctions: onlyBasic(weights.failoversAtFunctions),
    extraStepOdds: [0],
  },
  everyStep: { ...failoversAtSites, crashFirstOdds: 0, first: tour },
  badDisk: { ...directedFailovers, weights: weights.badDisk },
} satisfies Record<string, ScenarioMix>;
