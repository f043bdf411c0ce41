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

/** The others show only with some field of the definition. */
export type Bug =
  | DataBug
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
