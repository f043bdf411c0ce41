/**
 * All probabilities and ranges of the random draw (`drawPlan`). A list is drawn from uniformly, so a value that is
 * repeated is more likely. The simulator's knobs are in `drawKnobs`, and those of one profile in its row.
 */

export const swarm = {
  /** Probabilities. */
  probabilities: {
    /** A run has no faults. */
    faultFree: 0.04,
    /** A kind of fault is part of a run. */
    kind: 0.5,
    /** The same for a kind with `isLate`, unless the campaign names its faults. */
    rareKind: 0.3,
    /** A kind has only a few of its shapes (`fewShapesMax`). */
    fewShapes: 0.6,
    /** The shapes that target the leader come first. They find most bugs in leader changes. */
    aimed: 0.35,
    /** A kind that must run alone displaces the others. */
    exclusive: 0.5,
    /** A steady load may have a dense burst, which costs as much as several runs. */
    denseBurst: 0.2,
    /** One repeating fault lasts throughout the run. */
    repeating: 0.25,
    /** Kills wait for a message that depends on unsynced writes. */
    killsAfterSend: 0.25,
    /** A packet is lost at a node that stays faulty during the liveness phase. */
    lastingLoss: 0.5,
  },
  /** Runs of trials on servers and services (`drawTrials`). */
  trials: {
    /** Trials in a run. */
    count: 60,
    /** Trials at sites, most of which are short stalls. */
    siteCount: 100,
    /** Trials with a violation after which a run ends. The opening runs end at one, to report it soon. */
    violations: 8,
    /** A move that injects a fault is part of a run. */
    moveProbability: 0.5,
    /** Trials make few calls in a long time, so polls of the status at the usual rate would be most of their work. */
    statusMs: 2000,
    clientsPerNode: 3,
    operationsPerKey: 20,
  },
  /** Starts of Linux programs (`RunPlan.startSeed`). */
  starts: {
    /** This many seeds in a row share one. What a program draws as it starts, such as a hash seed, is the same in them. */
    groupSize: 50,
    /** Every n-th seed has a start of its own, under its own knobs, to search for races in the start. */
    ownEvery: 5,
    /** In those, a node may be cut off or paused while the cluster forms. */
    fault: { probability: 0.7, afterMs: [10, 100, 400, 1200], forMs: [500, 1500, 3000] },
  },
  /** The probabilities of the knobs that make a cluster of Linux programs cheaper. They may hide races, so some runs must lack them. */
  cheapEngine: { probability: 0.8, oneGoProcessorProbability: 0.7 },
  /** Trials with failovers have to know the leader, leave many calls in flight, and overwrite little of what may be lost. */
  failoverTrials: { statusMs: 500, clientsPerNode: 16, operationsPerKey: 10 },
  /** In scenarios whose updates overwrite nothing. Each key is read at each node, up to five times. */
  operationsPerList: 40,
  /** Fault scenarios under a steady load. */
  scenarios: {
    /** Skew excuses an outage unless the definition bounds it, so most runs keep true clocks. */
    clockSkewProbability: 1 / 3,
    lengthsMs: { programs: 30_000, protocols: 15_000 },
    /** Per second. A long outage has the sparse rate. */
    rates: { calls: { usual: 20, sparse: 1 }, commands: { usual: 3, sparse: 0.3 } },
  },
  fewShapesMax: 3,
  /** Nodes, unless the system has sizes of its own. */
  sizes: [3, 3, 3, 4, 5, 5, 5, 6, 7],
  clientsPerNode: [1, 2, 3],
  /** Servers and services get at least this many clients: races and full connection pools need several on one node. */
  serviceClients: [1, 4, 8, 16],
  /** Operations per second. */
  rates: [20, 40, 80, 160, 320],
  /** How long faults go on, before it is multiplied by a factor from `stretch`. */
  lengthsMs: [2000, 4000, 8000, 14_000],
  stretch: { least: 0.75, most: 1.25 },
  /** The mean time from one fault to the next. */
  intervalsMs: [150, 300, 600, 1200, 2500],
  /** How long a kill waits for a message. */
  killWaitMs: 300,
  mix: {
    reads: [0.2, 0.5, 0.5, 0.8],
    activeKeys: [1, 2, 5],
    /** Unless the workload has a list of its own. */
    operationsPerKey: [30, 100, 200],
    readers: [0, 0, 0.3, 0.6],
  },
} as const;

/** The same for runs that vary an earlier one (`feedback`, `varyPlan`). */
export const variation = {
  /** Feedback begins when it has seen this many results, which is after the first 100 runs. Those find most bugs. */
  afterRuns: 69,
  probabilities: {
    /** From then on, a run is a variation. Variations are short, so they take a much smaller share of the time. */
    varied: 0.5,
    /** The new faults repeat some of the plan's own, instead of aiming at the node. */
    repeated: 0.4,
    /** The faults that the plan had after the moment stay. */
    laterFaults: 0.3,
  },
  repeatedMax: 3,
  /** From the moment to a kill or a partition. */
  afterMs: [0, 0, 1, 10, 50],
  /** How long a killed node stays down. */
  downMs: [1, 10, 40, 600],
  /** How long other faults last. */
  forMs: [100, 300, 600, 1000],
  delaysMs: [0, 100, 200, 400],
  /** From the end of the new faults to the healing. */
  tailsMs: [300, 600, 1200],
} as const;
