/**
 * The lattice of consistency models that a history is checked against, strongest first, and their implications.
 *
 * Sequential consistency implies CCv and CM, each of which implies CC; CM implies PRAM (Bouajjani, Enea, Guerraoui,
 * Hamza, POPL 2017, section 3). CCv gives all sessions one version order for each key that respects causality, so it
 * implies the session guarantees. CC implies their graded variants, since they forbid only reads of causally
 * overwritten values (WriteCORead, WriteCOInitRead). There are no other implications: CM lets sessions disagree on the
 * version order (figure 2a), and PRAM constrains only what a session saw itself.
 *
 * Read-after-write judges each read alone and by real time, so only linearizability implies it.
 *
 * Convergence is about the final reads of nodes, which no model of operations covers. Strong eventual consistency is
 * about the states of nodes that have seen the same updates, and needs reads that report those. Isolation levels have
 * their own table below.
 */

import type { Guarantee } from '../sessions/lists.ts';
import type { IsolationLevel } from '../transactions/levels.ts';
import type { Valid } from '../verdict.ts';
import { boundedLevels, type BoundedLevel } from './bounded-levels.ts';

/** The name of a consistency model or an isolation level, as `clew list consistency` prints it. */
export type SpectrumModel =
  | IsolationLevel
  | BoundedLevel['model']
  | 'linearizable'
  | 'read-after-write'
  | 'sequential'
  | 'CCv'
  | 'CM'
  | 'CC'
  | 'PRAM'
  | Guarantee
  | `${Guarantee}-graded`
  | `${Guarantee}-any-order`
  | 'convergence'
  | 'strong-eventual';

export interface SpectrumEntry {
  readonly model: SpectrumModel;
  /** The display name. */
  readonly title: string;
  /** What it guarantees, in a few words. */
  readonly promise: string;
  /** The models that it implies directly. */
  readonly implies: readonly SpectrumModel[];
}

const entry = (
  model: SpectrumModel,
  title: string,
  promise: string,
  implies: readonly SpectrumModel[] = [],
): SpectrumEntry => ({ model, title, promise, implies });

/** The models for histories of single reads and writes. */
export const lattice: readonly SpectrumEntry[] = [
  entry('linearizable', 'linearizable', 'one order of all operations that agrees with real time', [
    'sequential',
    'read-after-write',
  ]),
  entry('sequential', 'sequential', 'one order of all operations that agrees with each session', ['CCv', 'CM']),
  entry('CCv', 'causal convergence (CCv)', 'causal, and all sessions agree on the order of writes', [
    'CC',
    'RYW',
    'MR',
    'MW',
    'WFR',
  ]),
  entry('CM', 'causal memory (CM)', 'causal, and each session sees one order of writes', ['CC', 'PRAM']),
  entry('CC', 'causal consistency (CC)', 'no read of what was causally overwritten', [
    'RYW-graded',
    'MR-graded',
    'MW-graded',
    'WFR-graded',
  ]),
  entry('PRAM', 'PRAM', 'each session sees the writes of every other in their order'),
  entry('RYW', 'read your writes', 'a session sees what it wrote, or newer', ['RYW-graded', 'RYW-any-order']),
  entry('MR', 'monotonic reads', 'a session does not go back to older values', ['MR-graded', 'MR-any-order']),
  entry('MW', 'monotonic writes', 'writes of a session are seen in their order', ['MW-graded', 'MW-any-order']),
  entry('WFR', 'writes follow reads', 'a write comes after what its writer had read', ['WFR-graded', 'WFR-any-order']),
  entry(
    'RYW-graded',
    'read your writes, graded',
    'a read returns nothing causally older than an earlier write of its session',
  ),
  entry(
    'MR-graded',
    'monotonic reads, graded',
    'a read returns nothing causally older than what its session has already read',
  ),
  entry(
    'MW-graded',
    'monotonic writes, graded',
    'a session that sees a write reads nothing causally older than the earlier writes of that writer',
  ),
  entry(
    'WFR-graded',
    'writes follow reads, graded',
    'a session that sees a write reads nothing causally older than the earlier reads of that writer',
  ),
  entry(
    'RYW-any-order',
    'read your writes, in any order',
    'as RYW, in some order of versions, which may contradict causality',
  ),
  entry(
    'MR-any-order',
    'monotonic reads, in any order',
    'as MR, in some order of versions, which may contradict causality',
  ),
  entry(
    'MW-any-order',
    'monotonic writes, in any order',
    'as MW, in some order of versions, which may contradict causality',
  ),
  entry(
    'WFR-any-order',
    'writes follow reads, in any order',
    'as WFR, in some order of versions, which may contradict causality',
  ),
  entry(
    'read-after-write',
    'read-after-write',
    'a read sees each write that was acknowledged before it began, or a newer one',
  ),
  entry('convergence', 'eventual (convergence)', 'after the last update all nodes converge on the same value'),
  entry('strong-eventual', 'strong eventual', 'nodes that have seen the same updates are in the same state'),
];

/**
 * The isolation levels, for histories of transactions. `strong` levels respect real time, and `strong session` levels
 * respect each client's order (Daudjee and Salem, ICDE 2004 and VLDB 2006). Plain levels guarantee neither, so in a
 * serializable history a client may miss its own last transaction. Update atomic, parallel snapshot isolation and the
 * causal levels include session order, as their authors define them (Cerone, Bernardi and Gotsman, CONCUR 2015; Biswas
 * and Enea, OOPSLA 2019), so only strong session levels imply them. For the others see Adya's thesis, 1999, chapters 3
 * and 4. `checkers/transactions/levels.ts` lists the cycles that each level forbids.
 */
export const transactionLattice: readonly (SpectrumEntry & { readonly model: IsolationLevel })[] = [
  level('strict-serializable', 'strict serializable', 'one order of all transactions that agrees with real time', [
    'strong-session-serializable',
    'strong-snapshot-isolation',
  ]),
  level(
    'strong-session-serializable',
    'strong session serializable',
    'one order of all transactions that agrees with each session',
    ['serializable', 'strong-session-snapshot-isolation'],
  ),
  level('serializable', 'serializable', 'one order of all transactions', ['snapshot-isolation', 'repeatable-read']),
  level(
    'strong-snapshot-isolation',
    'strong snapshot isolation',
    'as snapshot isolation, and each snapshot includes every earlier commit',
    ['strong-session-snapshot-isolation', 'strong-read-committed'],
  ),
  level(
    'strong-session-snapshot-isolation',
    'strong session snapshot isolation',
    'as snapshot isolation, and each snapshot includes the earlier commits of its session',
    ['snapshot-isolation', 'parallel-snapshot-isolation', 'TCC'],
  ),
  level(
    'snapshot-isolation',
    'snapshot isolation',
    'each transaction reads one snapshot, and of two concurrent writers of a key one aborts',
    ['consistent-view'],
  ),
  level(
    'parallel-snapshot-isolation',
    'parallel snapshot isolation',
    'as snapshot isolation, but two transactions may see the writes of others in different orders',
    ['consistent-view', 'update-atomic', 'TCC'],
  ),
  level('repeatable-read', 'repeatable read (PL-2.99)', 'what was read does not change before the transaction ends', [
    'cursor-stability',
  ]),
  level('consistent-view', 'consistent view (PL-2+)', 'each transaction reads a consistent state', [
    'monotonic-atomic-view',
    'cursor-stability',
  ]),
  level('update-atomic', 'update atomic', 'as read atomic, and no update is lost', ['cursor-stability', 'read-atomic']),
  level('cursor-stability', 'cursor stability', 'as read committed, and no update is lost', ['read-committed']),
  level('TCC', 'transactional causal consistency', 'causal, and all sessions agree on an order of the writes', [
    'read-atomic',
  ]),
  level('read-atomic', 'read atomic', 'all of a transaction is seen, or nothing', [
    'strong-session-read-committed',
    'monotonic-atomic-view',
  ]),
  level(
    'monotonic-atomic-view',
    'monotonic atomic view',
    'after a read has seen one write of a transaction, later reads see all its writes',
    ['read-committed'],
  ),
  level(
    'strong-read-committed',
    'strong read committed',
    'as read committed, and the order of transactions agrees with real time',
    ['strong-session-read-committed', 'strong-read-uncommitted'],
  ),
  level(
    'strong-session-read-committed',
    'strong session read committed',
    'as read committed, and the order of transactions agrees with each session',
    ['read-committed', 'strong-session-read-uncommitted'],
  ),
  level('read-committed', 'read committed', 'reads return only committed values, and no intermediate ones', [
    'read-uncommitted',
  ]),
  level(
    'strong-read-uncommitted',
    'strong read uncommitted',
    'as read uncommitted, and the order of writes agrees with real time',
    ['strong-session-read-uncommitted'],
  ),
  level(
    'strong-session-read-uncommitted',
    'strong session read uncommitted',
    'as read uncommitted, and the order of writes agrees with each session',
    ['read-uncommitted'],
  ),
  level(
    'read-uncommitted',
    'read uncommitted',
    'transactions write in one order, and read only values that were written',
  ),
];

function level(
  model: IsolationLevel,
  title: string,
  promise: string,
  implies: readonly IsolationLevel[] = [],
): SpectrumEntry & { readonly model: IsolationLevel } {
  return { model, title, promise, implies };
}

/** These variants pass some stale reads, so they are decided only if they are named. */
export const anyOrderModels = ['RYW-any-order', 'MR-any-order', 'MW-any-order', 'WFR-any-order'] as const;

/** On registers these levels need a search of their own, so they are decided only if they are named. */
export const levelsOnRequest: readonly SpectrumModel[] = [
  'update-atomic',
  'strong-read-committed',
  'strong-session-read-committed',
  'strong-read-uncommitted',
  'strong-session-read-uncommitted',
  'read-uncommitted',
];

const closures = new WeakMap<readonly SpectrumEntry[], Map<SpectrumModel, Set<SpectrumModel>>>();

/** All models that `model` implies, transitively. */
export function implied(entries: readonly SpectrumEntry[], model: SpectrumModel): ReadonlySet<SpectrumModel> {
  const known = closures.getOrInsertComputed(entries, () => new Map());
  const all = known.get(model) ?? new Set<SpectrumModel>();
  if (known.has(model)) return all;
  known.set(model, all);
  const add = (name: SpectrumModel): void => {
    for (const next of entries.find((one) => one.model === name)?.implies ?? []) {
      if (all.has(next)) continue;
      all.add(next);
      add(next);
    }
  };
  add(model);
  return all;
}

// The names of the models.

/** Aliases, in lower case: those of Adya's thesis (PL-…), of Elle, and of databases. */
const aliases: Readonly<Record<string, SpectrumModel>> = {
  'strong-serializable': 'strict-serializable',
  'strict-serializability': 'strict-serializable',
  'strong-1sr': 'strict-serializable',
  'pl-ss': 'strict-serializable',
  'strong-session-1sr': 'strong-session-serializable',
  'session-serializable': 'strong-session-serializable',
  'conflict-serializable': 'serializable',
  // Clients see no difference.
  'view-serializable': 'serializable',
  serializability: 'serializable',
  '1sr': 'serializable',
  'pl-3': 'serializable',
  'strong-si': 'strong-snapshot-isolation',
  'strong-session-si': 'strong-session-snapshot-isolation',
  snapshot: 'snapshot-isolation',
  si: 'snapshot-isolation',
  'pl-si': 'snapshot-isolation',
  psi: 'parallel-snapshot-isolation',
  'pl-2.99': 'repeatable-read',
  'pl-2+': 'consistent-view',
  'pl-3u': 'update-serializable',
  'pl-fcv': 'forward-consistent-view',
  'pl-msr': 'monotonic-snapshot-read',
  'pl-2l': 'monotonic-view',
  mav: 'monotonic-atomic-view',
  'pl-cs': 'cursor-stability',
  rola: 'update-atomic',
  'causal-cerone': 'TCC',
  'pl-2': 'read-committed',
  'pl-1': 'read-uncommitted',
  'strong-session-pl-2': 'strong-session-read-committed',
  'strong-pl-2': 'strong-read-committed',
  'strong-session-pl-1': 'strong-session-read-uncommitted',
  'strong-pl-1': 'strong-read-uncommitted',
  causal: 'CC',
  'causal-consistency': 'CC',
  'causal-convergence': 'CCv',
  'causal-memory': 'CM',
  'read-your-writes': 'RYW',
  'monotonic-reads': 'MR',
  'monotonic-writes': 'MW',
  'writes-follow-reads': 'WFR',
  'transactional-causal': 'TCC',
  eventual: 'convergence',
};

const spectrumModels: readonly SpectrumModel[] = [
  ...new Set([...lattice, ...transactionLattice, ...boundedLevels].map(({ model }) => model)),
];

/** Models that have one name for operations and another for transactions. */
const counterparts: readonly (readonly [ofOperations: SpectrumModel, ofTransactions: IsolationLevel])[] = [
  ['linearizable', 'strict-serializable'],
  ['sequential', 'strong-session-serializable'],
  ['CC', 'TCC'],
];

/** The counterpart of a model for this kind of history. For transactions, `linearizable` means strict serializable. */
export function modelFor(model: SpectrumModel, of: 'operations' | 'transactions'): SpectrumModel {
  const pair = counterparts.find((names) => names.includes(model));
  return pair === undefined ? model : pair[of === 'operations' ? 0 : 1];
}

/** Looks up a model by name, ignoring case and accepting spaces (`SNAPSHOT ISOLATION`); null if there is none. */
export function spectrumModelNamed(name: string): SpectrumModel | null {
  const small = plainName(name);
  if (Object.hasOwn(aliases, small)) return aliases[small] ?? null;
  return spectrumModels.find((model) => model.toLowerCase() === small) ?? null;
}

/** Clojure writes names with a colon. */
const plainName = (name: string): string =>
  name
    .trim()
    .replace(/^:/, '')
    .toLowerCase()
    .replaceAll(/[\s_]+/g, '-');

/** All names, for spelling suggestions. */
export const spectrumNames: readonly string[] = [...spectrumModels, ...Object.keys(aliases)];

/** The display name of a model, for histories of operations or of transactions. */
export function titleOf(model: SpectrumModel, of: 'operations' | 'transactions'): string {
  return (entryOf(model, of) ?? boundedLevels.find((one) => one.model === model))?.title ?? model;
}

function entryOf(model: SpectrumModel, of: 'operations' | 'transactions'): SpectrumEntry | undefined {
  const entries = of === 'transactions' ? [...transactionLattice, ...lattice] : [...lattice, ...transactionLattice];
  return entries.find((entry) => entry.model === model);
}

/** `causal memory (CM)`, `none of these`, or `undecided` if some model may still hold. */
export function describeStrongest({
  strongest,
  models,
  of,
}: {
  readonly strongest: readonly SpectrumModel[];
  readonly models: readonly { readonly valid: Valid }[];
  readonly of: 'operations' | 'transactions';
}): string {
  if (strongest.length > 0) return strongest.map((model) => titleOf(model, of)).join(' and ');
  return models.length === 0 || models.some(({ valid }) => valid === 'unknown') ? 'undecided' : 'none of these';
}
