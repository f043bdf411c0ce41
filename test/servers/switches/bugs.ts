/** The bugs that the variable `BUG` switches on. */

/** For the checkers of workloads. */
export type DataBug =
  /** An update writes 5 ms after it has read, without a lock. */
  | 'not-atomic'
  /** The log is synced once a second, and responses don't wait for that. */
  | 'late-sync'
  /** Reads get a copy of the data that is up to 200 ms old. */
  | 'stale-read'
  /** Every 20th update is applied again after 200 ms. */
  | 'duplicate'
  /** After a restart, consumers get empty responses. */
  | 'stops-delivering';

/** Each refuses a part of the calls for good, while the rest succeeds. */
export const partialOutages = [
  // After its restart, one node serves no client.
  'stops-node',
  // After a restart, reads are refused.
  'stops-operation',
  // After a restart, the keys that the log has are refused.
  'stops-old-keys',
  // The new version refuses all calls, so only a rollback ends the outage.
  'stops-phase',
] as const;

/** The others show only with some field of the definition. */
export type Bug =
  | DataBug
  | (typeof partialOutages)[number]
  // The log omits each update of k0, which only a restart shows.
  | 'logs-too-little'
  | 'prints-panic'
  | 'logs-panic'
  | 'logs-old-term'
  | 'reports-old-term'
  | 'broken-index'
  | 'diverges'
  | 'ignores-write-error'
  | 'ignores-corruption'
  | 'compaction-loses'
  | 'upgrade-loses'
  | 'joins-with-old-prefix'
  | 'drops-request'
  | 'closes-connection'
  | 'slows-down'
  | 'refuses-often'
  | 'refuses-after-restart'
  | 'leaks';

export const has = (bug: Bug): boolean => process.env['BUG'] === bug;
