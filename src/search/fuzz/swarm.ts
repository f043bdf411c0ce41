/**
 * All probabilities and ranges of the random draw (`drawPlan`). A list is drawn from uniformly, so a value that is
 * repeated is more likely. The simulator's own knobs have their table in `drawKnobs`.
 */

export const swarm = {
  /** Kinds of run that a random draw would reach too seldom. Each has a fixed share of the seeds. */
  profiles: {
    /** Some bugs show only in a store that has filled. */
    long: { every: 12, at: 0 },
    unusualClients: { every: 4, at: 0 },
    killsAfterSend: { every: 2, at: 0 },
    singleFault: { every: 10, at: 7 },
    /** Only for systems whose nodes lose their state in a crash: a single fault that aims at that. */
    amnesia: { every: 10, at: 5 },
    lateFaults: { every: 5, at: 4 },
    faultsOfWorkloads: { every: 5, at: 3 },
    /** This and the next two: only for servers and services. This one has the fewest nodes that the system allows. */
    downtime: { every: 10, at: 6 },
    /** These runs are cheap. The places of the three are among the first seeds that trials leave. */
    connections: { every: 5, at: 0 },
    fullStore: { every: 8, at: 5 },
  },
  /** Probabilities. */
  odds: {
    /** A run has no faults. */
    calm: 0.04,
    /** A kind of fault is part of a run. */
    kind: 0.5,
    /** A kind has only a few of its shapes (`fewShapesMax`). */
    fewShapes: 0.6,
    /** The shapes that target the leader come first. They find most bugs in leader changes. */
    aimed: 0.35,
    /** A kind that must run alone displaces the others. */
    solitary: 0.5,
    /** One repeating fault lasts throughout the run. */
    pursuit: 0.25,
    /** In the profile of that name, kills wait for a message that depends on unsynced writes. */
    killsAfterSend: 0.5,
    /** A packet is lost at a node that stays faulty during the liveness phase. */
    lastingLoss: 0.5,
  },
  /** Runs of trials on servers and services (`drawTrials`). */
  trials: {
    /** The `first` of `every` seeds. `every` is prime to the period of each profile, so long runs keep them all. */
    every: 7,
    first: 4,
    /**
     * What the runs look for, in turn. `races` breaks no connection and kills nothing, since a common bug in the handling
     * of faults would hide the races. `recovery` disturbs only the needed servers, so that no restart frees a node that
     * is stuck. `crashes` only kills nodes and fails their disks. `some` has a random part of the moves.
     */
    themes: ['races', 'all', 'recovery', 'crashes', 'races', 'recovery', 'some', 'some'],
    /**
     * Power cuts that tear unsynced data, in the theme `crashes`. Only two or three cuts of such a run come between a write
     * and its sync, and half of the drawn worlds never tear.
     */
    tornPerMille: 800,
    /** Trials in a run. */
    count: 60,
    /** Without a model, trials are judged only after their run, so the first run is short: it tries the likeliest races. */
    countOfFirst: 15,
    /** Trials with a violation after which a run ends. The first `every` seeds end at one, to report it soon. */
    violations: 8,
    /** A run has no faults, so that an error response is a finding. */
    calmOdds: 0.15,
    /** A move that injects a fault is part of a run. */
    moveOdds: 0.5,
    /** Trials make few calls in a long time, so polls of the status at the usual rate would be most of their work. */
    statusMs: 2000,
    clientsPerNode: 3,
    operationsPerKey: 20,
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
  longMs: 40_000,
  /** The rate of such a run on a server or service, where the highest one would take a minute of CPU time. */
  longServiceRate: 80,
  stretch: { least: 0.75, most: 1.25 },
  /** The mean time from one fault to the next. */
  intervalsMs: [150, 300, 600, 1200, 2500],
  /** How long a kill waits for a message, in the profile `killsAfterSend`. */
  killWaitMs: 300,
  /** The profile of that name: many rounds of the fault, and enough operations to keep connections busy. */
  connections: { lengthMs: 15_000, rate: 20 },
  /** The profile of that name. Each pace gives about 1,200 operations. */
  fullStore: {
    paces: [
      { lengthMs: 4000, rate: 320 },
      { lengthMs: 15_000, rate: 80 },
    ],
    /** New keys all the time, or the same keys overwritten. */
    keys: [
      { activeKeys: 20, operationsPerKey: 3 },
      { activeKeys: 200, operationsPerKey: 50 },
    ],
    reads: 0.2,
    clients: 8,
    /** Between restarts. */
    intervalMs: 5000,
  },
  mix: {
    reads: [0.2, 0.5, 0.5, 0.8],
    activeKeys: [1, 2, 5],
    /** Unless the workload has a list of its own. */
    operationsPerKey: [30, 100, 200],
    readers: [0, 0, 0.3, 0.6],
    /** This and the next: only in the profile `unusualClients`. */
    unusual: [0.2, 0.4],
    transactionLength: [4, 12, 24],
  },
} as const;

/** The same for runs that vary an earlier one (`feedback`, `varyPlan`). */
export const variation = {
  /** Feedback begins when it has seen this many results, which is after the first 100 runs. Those find most bugs. */
  afterRuns: 69,
  odds: {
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
