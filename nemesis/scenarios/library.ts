/** All fault scenarios, with what each needs. A new one is a function, a row in `scenarios`, and its name in a mix. */

import type { ActivityName } from '../../src/core/pairs.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { faultAtCall, faultAtFunction, faultInCommand } from './at-sites.ts';
import * as extra from './extra-steps.ts';
import * as badDisk from './bad-disk.ts';
import * as catchUp from './catch-up.ts';
import { clockJumpsUnderLoad, declaredSkew, staleLease } from './clocks.ts';
import { coordinatorCrash } from './coordinators.ts';
import { laggingReplicas } from './lagging-replicas.ts';
import { movingSessions, writesOnBothSides } from './leaderless.ts';
import { connectedMinority } from './connected-minority.ts';
import { crashBetweenRenames, powerOutage, crashesInSyncs, interruptedSnapshot } from './durability.ts';
import { crashInElection, interruptedElection, interruptedNewLeader } from './elections.ts';
import { storm } from './storm.ts';
import * as failovers from './failovers.ts';
import * as loads from './loads.ts';
import * as maintenance from './maintenance.ts';
import { hasSites, type SiteContext, type ScenarioContext } from './context.ts';
import { waysToRemove } from './steps.ts';
import type { DiskFaultClass } from '../../src/definitions/bad-disk.ts';
import { longOutages, outlastLease } from './long-outages.ts';
import { durationsMs } from './parameters.ts';
import * as tiers from './tiers.ts';

const survives =
  (name: DiskFaultClass) =>
  ({ disk }: ScenarioContext): boolean =>
    disk?.classes.includes(name) === true;

const allowing =
  (kind: string) =>
  (context: ScenarioContext): boolean =>
    context.faults.allows(kind);

const capabilities = {
  remove: (context) => waysToRemove(context, 'any').length > 0,
  crash: (context) => waysToRemove(context, 'crash').length > 0,
  suspend: (context) => waysToRemove(context, 'suspend').length > 0,
  isolate: (context) => waysToRemove(context, 'isolate').length > 0,
  pause: allowing('pause'),
  power: allowing('power'),
  partition: allowing('partition'),
  clock: allowing('clock'),
  clockJump: allowing('clock.jump'),
  boundedSkew: allowing('clock.bounded'),
  mixedVersions: ({ view, faults }) => new Set(view.nodes.map(faults.isUpgraded)).size > 1,
  connection: allowing('connection'),
  membership: allowing('membership'),
  transfer: maintenance.canTransfer,
  clog: allowing('clog'),
  shutdown: allowing('shutdown'),
  slowSync: allowing('slowSync'),
  slowNode: allowing('slowNode'),
  command: ({ faults }) => faults.commands('one').length > 0,
  leaderCommand: ({ faults }) => faults.commands('leader').length > 0,
  anyCommand: ({ faults }) => faults.commands('one').length + faults.commands('leader').length > 0,
  anyFault: ({ faults }) => faults.transient.length > 0,
  directedLoad: ({ load }) => load.kind === 'directed',
  maintenance: ({ load }) => load.prepareMaintenance !== undefined,
  denseLoad: ({ load, hasClients }) => hasClients && load.densely !== undefined,
  sites: hasSites,
  // Sites show an election even if no node reports its role.
  elections: (context) => context.view.hasLeaders || hasSites(context),
  errors: survives('errors'),
  hangs: survives('hangs'),
  corruption: survives('corruption'),
  loss: survives('loss'),
  functions: ({ sites }) => sites?.catalog.hasFunctions === true,
  unknownTimeouts: ({ outageMs }) => outageMs > 0,
  roles: ({ groups }) => groups.length > 1,
  tiers: (context) => tiers.otherTiers(context).length > 0,
  proxies: ({ hasClients }) => !hasClients,
} satisfies Record<string, (context: ScenarioContext) => boolean>;

export interface Scenario {
  /** Resolves to false if it has found no site for its faults. Only extra steps use `node`. */
  readonly run: (context: ScenarioContext, node: NodeId) => Promise<unknown>;
  readonly needs: readonly (keyof typeof capabilities)[];
  readonly minNodes: number;
  /** Its probability is multiplied by this whenever it finds no site. */
  readonly decay?: number;
  /** The row of the table of pairs that it aims at. */
  readonly interrupts?: ActivityName;
}

const atSites = (
  run: (context: SiteContext) => Promise<boolean>,
  decay: number,
  ...needs: Scenario['needs']
): Scenario => ({
  run: async (context) => hasSites(context) && run(context),
  needs: ['sites', ...needs],
  minNodes: 1,
  decay,
});

export const scenarios = {
  deposedLeader: { run: failovers.deposedLeader, needs: ['suspend'], minNodes: 2, decay: 0.95 },
  majorityCrash: { run: failovers.majorityCrash, needs: ['crash'], minNodes: 2 },
  divergingLogs: { run: failovers.divergingLogs, needs: ['isolate'], minNodes: 3 },
  bareMajority: { run: failovers.bareMajority, needs: ['remove'], minNodes: 2 },
  mixedMajority: { run: failovers.mixedMajority, needs: ['remove', 'mixedVersions'], minNodes: 3 },
  laggardLeads: { run: failovers.laggardLeads, needs: ['remove'], minNodes: 3 },
  crashInElection: { run: crashInElection, needs: ['crash'], minNodes: 3 },
  sharedVoter: { run: failovers.sharedVoter, needs: ['crash', 'partition'], minNodes: 3 },
  crashInRecovery: { run: failovers.crashInRecovery, needs: ['crash'], minNodes: 2 },
  lateMessages: { run: failovers.lateMessages, needs: ['pause', 'clog'], minNodes: 3 },
  interruptedCommand: { run: failovers.interruptedCommand, needs: ['pause', 'leaderCommand'], minNodes: 3 },
  longOutages: { run: longOutages, needs: ['remove', 'unknownTimeouts'], minNodes: 1 },
  outlastLease: { run: outlastLease, needs: ['partition'], minNodes: 2 },
  tierCut: { run: tiers.tierCut, needs: ['partition', 'tiers'], minNodes: 1 },
  leaderBehindProxies: { run: tiers.leaderBehindProxies, needs: ['partition', 'proxies'], minNodes: 2 },
  crashOfAllRoles: { run: tiers.crashOfAllRoles, needs: ['crash', 'roles'], minNodes: 1 },
  deafLeader: { run: failovers.deafLeader, needs: ['partition', 'clog'], minNodes: 3 },
  muteNode: { run: failovers.muteNode, needs: ['partition'], minNodes: 3 },
  connectedMinority: { run: connectedMinority, needs: ['partition'], minNodes: 3 },
  clockJumpsUnderLoad: { run: clockJumpsUnderLoad, needs: ['clockJump'], minNodes: 1 },
  declaredSkew: { run: declaredSkew, needs: ['boundedSkew'], minNodes: 1 },
  staleLease: { run: staleLease, needs: ['clockJump', 'suspend'], minNodes: 2 },
  coordinatorCrash: { run: coordinatorCrash, needs: ['crash'], minNodes: 1 },
  writesOnBothSides: { run: writesOnBothSides, needs: ['isolate'], minNodes: 2 },
  movingSessions: { run: movingSessions, needs: ['isolate', 'crash'], minNodes: 3 },
  laggingReplicas: { run: laggingReplicas, needs: ['partition'], minNodes: 2 },
  crashesInSyncs: { run: crashesInSyncs, needs: ['crash', 'slowSync'], minNodes: 1 },
  // Without a leader these failovers hit any node, and test the overlap of quorums.
  isolatedNode: { run: failovers.deposedLeader, needs: ['suspend'], minNodes: 2 },
  rotatingIsolation: { run: failovers.divergingLogs, needs: ['isolate'], minNodes: 3 },
  shiftingMajority: { run: failovers.laggardLeads, needs: ['remove'], minNodes: 3 },
  deafNode: { run: failovers.deafLeader, needs: ['partition', 'clog'], minNodes: 3 },
  crashBetweenMajorities: { run: failovers.sharedVoter, needs: ['crash', 'partition'], minNodes: 3 },
  storm: { run: storm, needs: ['remove'], minNodes: 2 },
  powerOutage: { run: powerOutage, needs: ['power'], minNodes: 1 },
  denseBurst: { run: loads.denseBurst, needs: ['denseLoad'], minNodes: 1, decay: 0.1 },
  farBehind: { run: catchUp.farBehind, needs: ['partition'], minNodes: 3 },
  interruptedCatchUp: { run: catchUp.interruptedCatchUp, needs: ['partition'], minNodes: 3, interrupts: 'catchUp' },
  interruptedRecovery: { run: catchUp.interruptedRecovery, needs: ['crash'], minNodes: 2, interrupts: 'recovery' },
  interruptedElection: {
    run: interruptedElection,
    needs: ['remove', 'elections'],
    minNodes: 3,
    interrupts: 'election',
  },
  interruptedNewLeader: {
    run: interruptedNewLeader,
    needs: ['remove', 'elections'],
    minNodes: 3,
    interrupts: 'newLeader',
  },
  interruptedSnapshot: { ...atSites(interruptedSnapshot, 0.3, 'remove'), minNodes: 3, interrupts: 'snapshot' },
  interruptedMemberChange: {
    run: maintenance.interruptedMemberChange,
    needs: ['membership', 'remove'],
    minNodes: 3,
    interrupts: 'membership',
  },
  rollingRestart: { run: maintenance.rollingRestart, needs: ['shutdown'], minNodes: 1 },
  crashAfterCommand: { run: maintenance.crashAfterCommand, needs: ['crash', 'command'], minNodes: 1 },
  crashInMaintenance: { run: maintenance.crashInMaintenance, needs: ['crash', 'maintenance'], minNodes: 1 },
  leaderHandsOver: { run: maintenance.leaderHandsOver, needs: ['transfer'], minNodes: 3 },
  leaderLeaves: { run: maintenance.leaderLeaves, needs: ['membership'], minNodes: 3 },
  minorityShrinks: { run: maintenance.minorityShrinks, needs: ['membership', 'isolate'], minNodes: 3 },
  minorityGrows: { run: maintenance.minorityGrows, needs: ['membership', 'isolate'], minNodes: 5 },
  changeMembers: { run: maintenance.changeMembers, needs: ['membership'], minNodes: 3 },
  atFunction: atSites(faultAtFunction, 1, 'functions'),
  atCommonCall: atSites((context) => faultAtCall(context, 'commonCall'), 0.5),
  atRareCall: atSites((context) => faultAtCall(context, 'rareCall'), 0.5),
  crashBetweenRenames: atSites(crashBetweenRenames, 0.2, 'crash'),
  inCommand: atSites(faultInCommand, 0.85, 'command'),
  restart: { run: extra.restart, needs: ['crash'], minNodes: 1 },
  cleanRestart: { run: extra.cleanRestart, needs: ['shutdown'], minNodes: 1 },
  suspend: { run: extra.suspend, needs: ['suspend'], minNodes: 2 },
  slowSync: { run: extra.slowSync, needs: ['slowSync'], minNodes: 1 },
  slowNode: { run: extra.slowNode, needs: ['slowNode'], minNodes: 1 },
  partialCut: { run: extra.partialCut, needs: ['partition'], minNodes: 3 },
  flappingLinks: { run: extra.flappingLinks, needs: ['partition'], minNodes: 3 },
  oneWayCut: { run: extra.oneWayCut, needs: ['partition'], minNodes: 2 },
  delayMessages: { run: extra.delayMessages, needs: ['clog'], minNodes: 2 },
  breakConnection: { run: extra.breakConnection, needs: ['connection'], minNodes: 2 },
  blackholeConnection: { run: extra.blackholeConnection, needs: ['connection'], minNodes: 2 },
  clockJump: { run: extra.clockJump, needs: ['clock'], minNodes: 1 },
  command: { run: extra.command, needs: ['anyCommand'], minNodes: 1 },
  leaveAndJoin: { run: extra.leaveAndJoin, needs: ['membership'], minNodes: 3 },
  callBurst: { run: extra.callBurst, needs: ['directedLoad'], minNodes: 1 },
  holdThread: { run: extra.holdThread, needs: ['sites', 'pause'], minNodes: 1 },
  anyFault: { run: extra.anyFault, needs: ['anyFault'], minNodes: 1 },
  syncFails: { run: badDisk.onBadDisk(badDisk.syncFails), needs: ['errors'], minNodes: 1, decay: 0.3 },
  writeFails: { run: badDisk.onBadDisk(badDisk.writeFails), needs: ['errors'], minNodes: 1, decay: 0.5 },
  diskHangs: { run: badDisk.onBadDisk(badDisk.diskHangs), needs: ['hangs'], minNodes: 1, decay: 0.5 },
  fileIsCorrupted: { run: badDisk.onBadDisk(badDisk.fileIsCorrupted), needs: ['corruption'], minNodes: 1 },
  snapshotIsCorrupted: { run: badDisk.onBadDisk(badDisk.snapshotIsCorrupted), needs: ['corruption'], minNodes: 3 },
  dataIsLost: { run: badDisk.onBadDisk(badDisk.dataIsLost), needs: ['loss'], minNodes: 3 },
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;

export const isScenarioName = (name: string): name is ScenarioName => Object.hasOwn(scenarios, name);

export function needsElections(name: string): boolean {
  const scenario: Scenario | null = isScenarioName(name) ? scenarios[name] : null;
  return scenario?.needs.includes('elections') === true;
}

export const isPossible = (context: ScenarioContext, { needs, minNodes }: Scenario): boolean =>
  context.view.nodes.length >= minNodes && needs.every((need) => capabilities[need](context));

/**
 * The least that a test has to play, in this order, each with the groups that need it. However slow the system is, a run
 * that may overrun its time plays all of them.
 */
export const essentials: readonly (readonly [
  ScenarioName,
  (context: ScenarioContext, mayOverrun: boolean) => boolean,
])[] = [
  ['mixedMajority', ({ toleratesMinority }) => toleratesMinority],
  // Only the plans of workloads with moving sessions list it.
  ['laggingReplicas', ({ hasClients }) => hasClients],
  ['leaderBehindProxies', () => true],
  ['deposedLeader', ({ hasClients }) => hasClients],
  [
    'outlastLease',
    ({ view, wait, outageMs }, mayOverrun) =>
      mayOverrun && (view.hasLeaders || outageMs > 0) && wait.mayFailOverAfter(durationsMs.beyondLease),
  ],
  // The crashes that follow then have much to recover.
  ['denseBurst', () => true],
  ['majorityCrash', ({ groups }) => groups.length === 1],
  ['crashOfAllRoles', ({ view, groups }) => view === groups[0].view],
  ['tierCut', ({ view }) => view.hasLeaders],
  // A simulated power cut may spare what was not synced.
  ['powerOutage', ({ groups, faults }) => groups.length === 1 && faults.capabilities.real !== true],
  ['crashOfAllRoles', ({ view, groups, faults }) => view === groups[0].view && faults.capabilities.real !== true],
  ['declaredSkew', ({ view, groups }, mayOverrun) => mayOverrun && view === groups[0].view],
  // A random change of the members seldom removes the leader, which has code of its own.
  ['leaderLeaves', ({ view }, mayOverrun) => mayOverrun && view.hasLeaders],
];

/** These check that a majority serves. A condition would excuse an outage, so they get none as first scenarios. */
export const checkingProgress: readonly ScenarioName[] = [
  'deposedLeader',
  'bareMajority',
  'laggardLeads',
  'deafLeader',
  'isolatedNode',
  'shiftingMajority',
  'deafNode',
];

/** As first scenarios, these measure with true clocks how soon a failure is noticed, or set the clocks themselves. */
export const withoutClockCondition: readonly ScenarioName[] = [
  'leaderBehindProxies',
  'deposedLeader',
  'isolatedNode',
  'outlastLease',
  'crashInRecovery',
  'clockJumpsUnderLoad',
  'staleLease',
  'declaredSkew',
  'mixedMajority',
];

/** The extra steps that leave work half done at a node that is about to be taken out. */
export const beforeRemoval: readonly ScenarioName[] = [
  'slowSync',
  'partialCut',
  'delayMessages',
  'blackholeConnection',
  'command',
  'leaveAndJoin',
  'callBurst',
  'holdThread',
];
