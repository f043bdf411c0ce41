/** The probabilities and durations of fault scenarios. A list is drawn from uniformly. */

export const probabilities = {
  /** A scenario takes an untried site when a program gets there. Below 1, so that scenarios get deep into a long procedure. */
  take: 0.25,
  /** The probability of taking is multiplied by this where a crash leaves an empty file. */
  emptyFileFactor: 2.5,
  /** `take` for a node that starts, which passes many more sites. */
  takeAtStart: 0.1,
  /** The same for a node that catches up after a failover: where it turns to another file, and elsewhere. */
  takeBetweenFiles: 0.45,
  takeWithinFile: 0.04,
  /** The same within a procedure that may have few sites or many. */
  takesInProcedure: [0.12, 0.3, 0.7],
  /** A rare call on a file passes for a snapshot's, although no name has shown one. */
  unnamedSnapshot: 0.25,
  /** A restart or healing has another scenario within its recovery. Without functions to try, restarts are left for more. */
  recovery: { withFunctions: 0.25, without: 0.4 },
  /** That scenario leaves out the node's start, and waits until it catches up. */
  catchingUp: 0.5,
  /** A scenario within a recovery or a command is at a function. */
  rareFunction: 0.25,
  /** A function is one that updates reach on every node, as those that store and apply them. */
  replicatedFunction: 0.8,
  /** And they reach it after a sync. Until then, a crash mostly loses only what was never acknowledged. */
  afterSync: 0.75,
  /** A node that has crashed restarts with its new version, where it has one. */
  upgrade: 0.5,
  /** The nodes that a scenario has hit restart after its checks, which are then repeated. */
  restartAfterwards: 0.2,
} as const;

export const failoverParameters = {
  /** A node that returns crashes while it catches up. One that lacks committed updates has most to lose. */
  crashInCatchUp: { lagging: 0.8, diverged: 0.4, current: 0.2 },
  /** The pauses between the restarts of a majority, as multiples of a failover's duration. */
  restartGaps: [0, 0.3, 0.3, 2.5],
  /** The leader's thread stops at a function, and not at a system call. */
  leaderFunction: 0.85,
  /** That thread goes on only when its node has learnt of the successor. */
  learnsFirst: 0.75,
  /** The node that can no longer send is the leader. */
  muteLeader: 0.3,
  /** The requests around late messages are reads, which may bypass the log and its checks. */
  lateRead: 0.75,
} as const;

/** Lengths are multiples of a failover's duration. */
export const interruptionParameters = {
  /** How often in a row an activity is interrupted. */
  turns: [1, 1, 2, 3, 4],
  sameFault: 0.6,
  /** A pair that the campaign lacks is tried this many times as often. Some can't be proven, and must not take all runs. */
  emptyPairFactor: 3,
  /** A node is lost by a pause, and not by a crash. */
  pause: 0.2,
  dropsBacklog: 0.5,
  /** A thread waits for a while before the fault, or until after its end. */
  stallsFirst: 0.25,
  stallOutlastsFault: 0.35,
  stallLengths: [0.3, 1, 2],
  /** Clients call the node just as it is interrupted. */
  calls: 0.6,
  /** The longer ones outlast the timeout of a transfer, so that the leader retries. */
  faultLengths: [0.05, 0.3, 1.5, 4],
  /** The fault lasts until the others have committed updates, perhaps enough for another snapshot. */
  staysAway: 0.4,
  missedUpdates: [1, 3, 8, 24, 60],
  afterMissedUpdates: [0, 0, 2],
  leadsAfterwards: 0.2,
} as const;

export const electionParameters = {
  /** How long the old leader has for its last updates. */
  lastUpdatesMs: [2, 10, 500, 500],
  uncommitted: 0.4,
  /** An election is interrupted at one of this many first system calls of each voter. Some elections have only two. */
  callsPerVoter: 12,
  /** The syncs and messages that its winner gets through. */
  callsOfWinner: [0, 0, 1, 2, 3, 4, 6],
} as const;

export const memberChangeParameters = {
  /** The change adds a node, which has left before. */
  adds: 0.4,
  leaderLeaves: 0.4,
  /** It stops at the leader, and not at the node that joins or leaves. */
  atLeader: 0.4,
} as const;

export const catchUpParameters = {
  /** The node was the leader, and has entries that it must drop. */
  wasLeader: 0.3,
  /** With the smaller numbers, most systems send entries and no snapshot. */
  missedUpdates: [12, 40, 40, 130],
  /** A restarting node has missed some updates. */
  missesWhileDown: 0.5,
  /** The follower stops at a file, and not at a message. */
  atFile: 0.5,
  /** The messages that it sends before it stops. */
  messages: [1, 2, 3, 4, 5, 6, 8, 10, 13, 17],
} as const;

/** How scenarios are combined with extra steps. */
export const composition = {
  /** From an extra step to the removal of its node. */
  leadMs: 100,
  /** A scenario is played under a fault of the schedule. */
  scheduled: 0.5,
  /** A fault from the table takes the place of a random scenario. It takes much less time than one. */
  tableRow: 0.5,
  concurrentMax: 2,
  perScenarioMax: 5,
  /** A step hits the node that the situation is about, or else the leader, or else any. */
  atSubject: 0.5,
  atLeader: 0.5,
  /** How long an extra step lasts, as multiples of a failover's duration. */
  lengths: [0.4, 1.5, 1.5, 3],
} as const;

/** Times are multiples of a failover's duration, and rates are for that duration. */
export const stormParameters = {
  /** A change of the members is not undone before the check that follows the storm. */
  staysChanged: 0.5,
  lengths: [3, 6, 9],
  prelude: 0.5,
  /** A long storm would repair what the prelude has left. */
  lengthsAfterPrelude: [0.5, 1.5, 4],
  missedUpdates: [12, 25, 50],
  /** A time for periodic work, such as snapshots. */
  afterMissedUpdates: [0, 2],
  /** A storm has a kind of action. */
  enabled: 0.6,
  faultRates: [1, 2, 4],
  faultLengths: { least: 0.05, most: 4 },
  concurrentMax: 5,
  atLeader: 0.4,
  /** Of slow syncs and messages. */
  delays: [0.025, 0.1, 0.35],
  commandTimes: [1, 1, 2, 3],
  commandGaps: [0.001, 0.015, 0.15],
  bursts: [4, 12],
  callRates: [7, 16, 40],
  update: 0.8,
  callAtAnyNode: 0.15,
  /** A thread stalls at an untried rare call. For a common call, that is multiplied by the next. */
  takeRareCall: 0.7,
  commonCall: 0.3,
  faultInStall: 0.6,
} as const;

export const minorityParameters = {
  onlyFollowers: 0.6,
  /** Such followers stall, or else only their responses do, or else they are cut off. */
  stalls: 0.25,
  oneWay: 0.33,
  /** Each round has some updates, and perhaps a command. */
  rounds: 2,
  missedUpdates: { least: 1, most: 64 },
  command: 0.4,
  dropsBacklog: 0.6,
  /** A returning node stalls at one of its first `fileOperations`, for a multiple of a failover's duration. */
  stallsInReturn: 0.35,
  fileOperations: 4,
  stallLengths: { least: 0.3, most: 10 },
} as const;

/** Times are multiples of a failover's duration. */
export const stalledSyncParameters = {
  lengths: [0.15, 0.5, 2, 4],
  /** A sync stalls. Those of votes and snapshots are rare. */
  commonSync: 0.04,
  rareSync: 0.15,
  /** Without sites: the mean time between two stalls in the cluster, and that one begins early if its node's role or term changes. */
  gap: 2,
  atChange: 0.3,
} as const;

/** A crash between renames is aimed at a follower that catches up. That needs many updates. */
export const renameProbabilities = { inCatchUp: 0.1 } as const;

/** How often an administrator repeats a command. */
export const commandRetries = [0, 1, 1, 2] as const;

/** A crash comes at one of this many first syncs of a maintenance. */
export const maintenanceSyncs = 10;

/** How a node is taken out. After `isolate` it should go on taking requests, and after `suspend` it keeps its memory. */
export type Removal = 'any' | 'crash' | 'isolate' | 'suspend';

/** A directed load is for programs that are costly to simulate, so it avoids restarts and long series of updates. */
export const byLoad = {
  directed: {
    /** The weights of the faults, with the hardest first. */
    removals: {
      any: { partition: 4, pause: 0.5, kill: 0.7, power: 0.3 },
      crash: { power: 3, kill: 7 },
      isolate: { partition: 10, pause: 0.5, kill: 0.35, power: 0.15 },
      suspend: { partition: 2, pause: 1 },
    },
    /** A partition queues messages. If it drops them, TCP's backoff adds up over the scenarios, until a run mostly waits. */
    clog: 0.75,
    /** The updates that are committed while a node is away. Snapshot thresholds should be below the largest. */
    missed: { diverged: [2, 6, 8, 10, 12, 60], lagging: [2, 6, 8, 10, 12, 60] },
    /** The laggard misses no committed update, so all followers stop at the same one. */
    isCurrent: 0.4,
    /** A leader is without a majority for long enough to notice. */
    stepsDown: 0.75,
    restartsInTurn: 1,
    /** How many leaders in a row get diverging logs. */
    leaderTurns: 1,
    /** A time without calls, for periodic work such as snapshots. */
    upkeepMs: [0, 2500],
    /** How long a request takes to get to a function. */
    reachesSiteMs: 100,
  },
  steady: {
    removals: {
      any: { partition: 1, pause: 1, kill: 1, power: 1 },
      crash: { power: 1, kill: 1 },
      isolate: { partition: 1 },
      suspend: { partition: 1, pause: 1 },
    },
    clog: 0,
    missed: { diverged: [5], lagging: [60] },
    isCurrent: 0,
    stepsDown: 0.15,
    restartsInTurn: 0.3,
    leaderTurns: 3,
    upkeepMs: [0],
    reachesSiteMs: 700,
  },
} as const;

export const updateCounts = {
  /** Sent at once to a leader that has lost its majority. */
  uncommitted: [4, 16],
  racing: 4,
  whileDown: 7,
  beforeMaintenance: 3,
  /** Twice the snapshot threshold that the manual recommends, since a log keeps some entries behind its snapshot. */
  farBehind: 130,
  /** After a failover. More might lead to a snapshot that repairs a replica. */
  afterwards: 2,
} as const;

/** What happens at a site, by its kind. A short stall costs little, and ends in a crash if that is promising. */
export const faultWeights = {
  call: { crash: 8, stall: 2, longStall: 0.5, partition: 1 },
  function: { crash: 0.3, stall: 12, longStall: 0.3, partition: 0.3 },
} as const;

export const durationsMs = {
  /** The longest pause between two calls of the load. */
  gap: 80,
  /** How long a scenario waits for its site. */
  wait: { idleFunction: 1000, rareCall: 5500, command: 500, recovery: 1500, catchUp: 5000 },
  /** How long a run waits for a status that shows a leader. The system may have none. */
  firstStatus: 1000,
  /** From the stop of a node to its fault. In a shrunk plan, the node may get to the site this much later. */
  slack: 50,
  /** Long enough for a periodic flush, and too short for an election. */
  stall: [150, 300],
  /** Where the system does not claim to survive pauses. */
  briefStall: 50,
  /** A long stall or a partition: beyond common election timeouts. */
  outage: [2500, 2500, 6000],
  /** Long enough for each side of a partition to update the same keys, or to mine some blocks. */
  divergence: 2000,
  /** Longer than most failure detectors take. */
  crashDetection: 3000,
  /** The first fault of a kind that strikes again and again, in a test. */
  repeatingAlone: 6000,
  /** A lease or failure detector of 30 s is a common default, and an election follows it. */
  beyondLease: 45_000,
  /** How long a node misses updates before a scenario in its recovery. */
  lag: [0, 300, 300, 2500],
  /** From the response to one update until the next, in which the followers get it too. */
  betweenUpdates: [5, 20],
  /** A run ends when its scenarios have waited this long in vain. */
  fruitless: 12_000,
  /** From the start of a command to a crash. */
  afterCommand: [5, 20, 100, 500],
  /** For a compaction of what a run has written. */
  maintenance: 1500,
  /** Until the periodic flushes of a node are done. */
  quiet: 250,
  /** Some clusters refuse to change their members until they have been healthy for a few seconds. */
  memberChange: 8000,
  rejoin: 60_000,
  /** A call that takes longer is left in flight. */
  call: 500,
  /** The mixed load after a fault. */
  afterFault: 300,
} as const;

/** A run has one restart for this many sites that it has seen, within the bounds. Restarts are most of its cost. */
export const restartBudget = { sitesEach: 8, least: 8, most: 30 } as const;

export const clockSkews = {
  offsetsMs: { any: { least: 10, most: 7_200_000 }, beyondLeases: { least: 30_000, most: 7_200_000 } },
  driftProbability: 0.4,
  /** How far a rate is from 1. Leases commonly allow for rates that differ by a factor of 2. */
  drifts: [0.125, 0.25],
  jumpLastsMs: 200,
  /** The least share of a test with skewed clocks. It is above a third, since the time after healing is only estimated. */
  share: 0.4,
  afterHealingMs: 10_000,
} as const;
