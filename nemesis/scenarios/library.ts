/** All fault scenarios, with what each needs. A new one is a function, a row in `scenarios`, and its weights. */

import { faultAtCall, faultAtFunction, faultInCommand } from './at-sites.ts';
import * as failovers from './failovers.ts';
import { hasSites, type SiteStage, type Stage } from './stage.ts';
import { waysToRemove } from './steps.ts';

const capabilities = {
  remove: (stage) => waysToRemove(stage, 'any').length > 0,
  crash: (stage) => waysToRemove(stage, 'crash').length > 0,
  suspend: (stage) => waysToRemove(stage, 'suspend').length > 0,
  isolate: (stage) => waysToRemove(stage, 'isolate').length > 0,
  pause: ({ faults }) => faults.allows('pause'),
  clog: ({ faults }) => faults.allows('clog'),
  command: ({ faults }) => faults.commands('one').length > 0,
  leaderCommand: ({ faults }) => faults.commands('leader').length > 0,
  sites: hasSites,
  functions: ({ sites }) => sites?.catalog.hasFunctions === true,
  unknownTimeouts: ({ outageMs }) => outageMs > 0,
} satisfies Record<string, (stage: Stage) => boolean>;

export interface Scenario {
  /** Resolves to false if it has found no site for its faults. */
  readonly run: (stage: Stage) => Promise<unknown>;
  readonly needs: readonly (keyof typeof capabilities)[];
  readonly minNodes: number;
  /** Its weight is multiplied by this whenever it finds no site. */
  readonly decay?: number;
}

const atSites = (
  run: (stage: SiteStage) => Promise<boolean>,
  decay: number,
  ...needs: Scenario['needs']
): Scenario => ({
  run: async (stage) => hasSites(stage) && run(stage),
  needs: ['sites', ...needs],
  minNodes: 1,
  decay,
});

export const scenarios = {
  deposedLeader: { run: failovers.deposedLeader, needs: ['suspend'], minNodes: 2, decay: 0.95 },
  majorityCrash: { run: failovers.majorityCrash, needs: ['crash'], minNodes: 2 },
  divergingLogs: { run: failovers.divergingLogs, needs: ['isolate'], minNodes: 3 },
  bareMajority: { run: failovers.bareMajority, needs: ['remove'], minNodes: 2 },
  laggardLeads: { run: failovers.laggardLeads, needs: ['remove'], minNodes: 3 },
  crashInElection: { run: failovers.crashInElection, needs: ['crash'], minNodes: 3 },
  crashInRecovery: { run: failovers.crashInRecovery, needs: ['crash'], minNodes: 2 },
  lateMessages: { run: failovers.lateMessages, needs: ['pause', 'clog'], minNodes: 3 },
  interruptedCommand: { run: failovers.interruptedCommand, needs: ['pause', 'leaderCommand'], minNodes: 3 },
  longOutages: { run: failovers.longOutages, needs: ['remove', 'unknownTimeouts'], minNodes: 1 },
  atFunction: atSites(faultAtFunction, 1, 'functions'),
  atCommonCall: atSites((stage) => faultAtCall(stage, 'commonCall'), 0.5),
  atRareCall: atSites((stage) => faultAtCall(stage, 'rareCall'), 0.5),
  inCommand: atSites(faultInCommand, 0.85, 'command'),
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;

export const isPossible = (stage: Stage, { needs, minNodes }: Scenario): boolean =>
  stage.view.nodes.length >= minNodes && needs.every((need) => capabilities[need](stage));

export type Weights = Readonly<Partial<Record<ScenarioName, number>>>;

/** A test begins with these in this order, since a slow system has time for only the first few. */
export const opening: readonly ScenarioName[] = [
  'deposedLeader',
  'majorityCrash',
  'divergingLogs',
  'bareMajority',
  'laggardLeads',
  'crashInElection',
  'crashInRecovery',
];

/** These mostly restart nodes, which is what costs most in a run with sites. */
const rare = { bareMajority: 0.3, crashInElection: 0.3, crashInRecovery: 0.3 };

/** By kind of run. A thread can be stale at far more places if functions are sites. */
export const weights = {
  failovers: {
    ...Object.fromEntries(opening.map((name) => [name, 2])),
    lateMessages: 1,
    interruptedCommand: 1,
    longOutages: 1,
  },
  failoversAtFunctions: {
    ...rare,
    deposedLeader: 8,
    divergingLogs: 4,
    laggardLeads: 2,
    majorityCrash: 2,
    lateMessages: 3,
    interruptedCommand: 3,
  },
  failoversAtCalls: {
    ...rare,
    deposedLeader: 1,
    divergingLogs: 4,
    laggardLeads: 6,
    majorityCrash: 0.5,
    lateMessages: 0.5,
    interruptedCommand: 1,
  },
  sites: { atFunction: 6, atCommonCall: 1, atRareCall: 2, inCommand: 4 },
} satisfies Record<string, Weights>;
