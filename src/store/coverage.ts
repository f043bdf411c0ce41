/** The situations that a run has put a cluster in, as `results.json` stores them. */

/** Each with its name in the terminal, and what has to be observed for it to count. */
export const situations = {
  leaderChanges: ['change of leader', 'Another node reported that it leads.'],
  recoveries: ['recovery', 'A node restarted, and an update succeeded afterwards.'],
  deposedLeaders: [
    'deposed leader',
    'A leader was cut off or paused while clients used it, and its successor served an update.',
  ],
  divergingLogs: [
    'diverging logs',
    'Two leaders in a row were cut off while clients tried to write, and a later one served an update.',
  ],
  laggingLeaders: ['lagging node leads', 'A node missed ten updates or more, and became the next leader.'],
  snapshotLeaders: ['leader from a snapshot', 'A node installed a snapshot, and became the next leader.'],
  electionCrashes: [
    'crash in an election',
    'The leader was lost, and a second node crashed before any successor had served an update.',
  ],
  recoveryCrashes: ['crash in a recovery', 'A node crashed again within a second of its restart.'],
  fullRestarts: ['restart of all nodes', 'All nodes were down at once, and an update succeeded afterwards.'],
  bareMajorities: ['bare majority', 'An update succeeded while the smallest possible majority was available.'],
  splitWrites: [
    'writes on both sides',
    'Nodes on both sides of a partition got updates from clients, and one of those succeeded.',
  ],
  movedSessions: [
    'session moves',
    'A client was served by one node, and then by another that a partition separated from the first.',
  ],
  coordinatorCrashes: [
    'crash between phases',
    'A coordinator crashed with an unfinished transaction, and an update succeeded afterwards.',
  ],
  byzantineLeaders: ['Byzantine leader', 'Honest nodes began to follow a Byzantine node.'],
  reorganisations: ['reorganisation', 'A node gave up blocks for another branch.'],
} as const satisfies Readonly<Record<string, readonly [label: string, meaning: string]>>;

export type Situation = keyof typeof situations;

/** How often each occurred. One is absent if it belongs to another family of systems, or if the nodes report too little to tell. */
export type Coverage = Readonly<Partial<Record<Situation, number>>>;

export const leaderSituations: readonly Situation[] = [
  'leaderChanges',
  'deposedLeaders',
  'divergingLogs',
  'laggingLeaders',
  'snapshotLeaders',
  'electionCrashes',
];

/** Only the families without a leader count writes on both sides. */
export const expectsLeader = (coverage: Coverage): boolean => coverage.splitWrites === undefined;

/** How many faults of each kind took effect at the nodes of one role. */
export interface RoleFaults {
  readonly role: string;
  readonly nodes: readonly string[];
  readonly faults: Readonly<Record<string, number>>;
}
