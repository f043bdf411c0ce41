/** Counts which calls were served: by node, operation, key and phase of an upgrade. All checks of service read this table. */

import { withoutMarkup } from '../../../definitions/operations/error-pages.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { PhaseName } from '../../../definitions/version-phases.ts';
import { generalized } from '../../../core/cause.ts';
import { count } from '../../../history/format.ts';
import type { Operation } from '../../../history/operation.ts';
import { isExpectedRefusal } from '../../../workloads/declared.ts';
import { isAmong, keysOf, transactionReads } from '../../../workloads/reads.ts';
import type { Workload } from '../../../workloads/workload.ts';

export interface Attempt {
  readonly call: Operation;
  /** Like all times here, in ms since the test started. */
  readonly atMs: number;
  /** The first is that of its operation at any node. */
  readonly rows: readonly Row[];
  completion?: Operation;
  /** It succeeded, or got a response with which a working system refuses. */
  isServed?: boolean;
  /** Its session has moved between nodes, and may be ahead of this one. */
  readonly mayBeAhead?: true;
}

/** The name under which a call is counted. */
export const operationOf = (call: Pick<Operation, 'f' | 'key' | 'value'>): string =>
  transactionReads.isRead(call) ? 'read-only txn' : call.f;

/** What a row is owed: a success within `limitMs` from `fromMs`, and again from the first attempt after each success. */
export interface ServiceRequirement {
  readonly fromMs: number;
  readonly limitMs: number;
  /** Attempts in this first part of an outage prove nothing, since they fail in an ordinary failover too. Default: half of the limit. */
  readonly failoverMs?: number;
  /** Clients must have tried each of these, since the only node that serves may have got no request. */
  readonly tried?: readonly NodeId[];
  readonly counts?: (attempt: Attempt) => boolean;
}

export interface Outage {
  readonly lengthMs: number;
  readonly attempts: readonly Attempt[];
  /** How many of the attempts prove that it is too long. */
  readonly late: number;
}

/** A call that has been in flight for less than this may still succeed. */
export const pendingMarginMs = (limitMs: number): number => Math.min(2600, limitMs / 3);
/** A standby refuses calls all night, so a row keeps a sample of them. */
const attemptsMax = 20_000;
const failedKeysMax = 32;

/** The calls that have these fields in common. */
export interface Scope {
  readonly node?: NodeId;
  readonly operation?: string;
  readonly key?: string;
  /** See `Workload.partitionOf`. */
  readonly partition?: string;
  /** A response such as `mismatch` counts as a success. */
  readonly acceptsRefusals?: true;
}

export class Row {
  readonly scope: Scope;
  served = 0;
  failed = 0;
  /** The served call that began last. */
  last: Attempt | undefined;
  /** When a served call last ended. */
  servedAtMs = -Infinity;
  /** The calls that have begun since then. */
  attempts: Attempt[] = [];

  constructor(scope: Scope = {}) {
    this.scope = scope;
  }

  onAttempt(attempt: Attempt): void {
    if (this.attempts.push(attempt) > attemptsMax) this.attempts = this.attempts.filter((_, i) => i % 2 === 0);
  }

  onServed(attempt: Attempt, atMs: number): void {
    this.served++;
    if (!this.hasServedSince(attempt.atMs)) this.last = attempt;
    this.servedAtMs = atMs;
    this.attempts = [];
  }

  hasServedSince(atMs: number): boolean {
    return this.last !== undefined && this.last.atMs >= atMs;
  }

  /** The outage at `nowMs`. Idle clients see none. */
  outage({ fromMs, limitMs, failoverMs = limitMs / 2, tried = [], counts }: ServiceRequirement, nowMs: number): Outage {
    const attempts = this.attempts.filter((one) => one.atMs >= fromMs && counts?.(one) !== false);
    const startMs = this.servedAtMs < fromMs ? fromMs : (attempts[0]?.atMs ?? nowMs);
    const failed = attempts.filter(({ atMs, completion }) => completion ?? atMs <= nowMs - pendingMarginMs(limitMs));
    // A sum of fractional times may be a rounding error short of the limit.
    const isLong = nowMs - startMs >= limitMs - 1e-6;
    const isProven = isLong && tried.every((node) => failed.some(({ call }) => call.node === node));
    const late = isProven ? failed.filter(({ atMs }) => atMs >= startMs + failoverMs).length : 0;
    return { lengthMs: Math.max(0, nowMs - startMs), attempts, late };
  }
}

/** The key of nearly all of these calls. Clew sends all updates to a key that it retries, but others may still be in flight. */
export function commonKey(attempts: readonly Attempt[]): string | undefined {
  const key = attempts.at(-1)?.call.key;
  return attempts.filter(({ call }) => call.key === key).length >= 0.9 * attempts.length ? key : undefined;
}

/** `"no leader" (2 times)`, the most frequent first. */
export function errorsOf({ attempts }: Outage): readonly string[] {
  const errors = attempts.flatMap(({ completion }) => completion?.error ?? []);
  const plain = errors.map((error) => withoutMarkup(error).replaceAll(/\s+/g, ' ').replaceAll(/^"|"$/g, ''));
  const groups = [...Map.groupBy(plain, (error) => generalized(error)).values()].sort((a, b) => b.length - a.length);
  return groups.slice(0, 5).map((same) => `"${same[0] ?? ''}" (${count(same.length, 'time')})`);
}

export interface Phase {
  readonly name: PhaseName;
  readonly fromMs: number;
  served: number;
  /** Of keys that an earlier phase has written. */
  oldReads: number;
  hadFault: boolean;
}

export interface TableOptions {
  /** @internal The published `Workload` lacks one of these fields. */
  readonly workload: Pick<
    Workload,
    | 'updates'
    | 'conditionalUpdates'
    | 'background'
    | 'refusals'
    | 'reads'
    | 'declaredOperations'
    | 'partitionOf'
    | 'finalConflicts'
    | 'hasMovingSessions'
  >;
  readonly isUpdate: (call: Operation) => boolean;
  /** What a node acknowledges without its majority says nothing about that majority. */
  readonly isAvailable?: (node: NodeId) => boolean;
}

/** When a key last took an update, and when the first update after that failed at the same node. */
export interface KeyUpdates {
  readonly served?: { readonly node: NodeId; readonly atMs: number };
  failedMs?: number;
}

export class ServiceTable {
  /** Without the workload's background operations, like the rows of `nodes`. */
  readonly all = new Row();
  readonly updates = new Row();
  readonly nodes = new Map<NodeId, Row>();
  readonly updatesByNode = new Map<NodeId, Row>();
  readonly updatesByKind = new Map<string, Row>();
  /** Each operation at any node, and at each node. */
  readonly operations = new Map<string, Row>();
  /** The reads of the written keys whose latest read was not served. */
  readonly keys = new Map<string, Row>();
  /** By node, the keys whose latest update there was not served, the most recent last. Only for updates that may go to any key. */
  readonly failedKeys = new Map<NodeId, Set<string>>();
  /** For the same updates. */
  readonly keyUpdates = new Map<string, KeyUpdates>();
  /** When each key had its first successful update. */
  readonly writtenMs = new Map<string, number>();
  readonly pending = new Map<Operation['process'], Attempt>();
  phase: Phase = { name: 'old', fromMs: 0, served: 0, oldReads: 0, hadFault: false };
  readonly phases = new Map([[this.phase.name, this.phase]]);
  readonly #options: TableOptions;
  /** The moving sessions that have had a success. */
  readonly #withToken = new Set<Operation['process']>();
  /** By node and operation, the rows of other calls and those of updates. */
  readonly #cells = new Map<NodeId, Map<string, (readonly Row[])[]>>();

  constructor(options: TableOptions) {
    this.#options = options;
  }

  /** Undefined until a client has called the operation at that node. */
  operationAt(operation: string, node: NodeId): Row | undefined {
    return this.operations.get(nameAtNode(operation, node));
  }

  readonly isUpdate = (call: Pick<Operation, 'f' | 'key' | 'value'>): boolean =>
    this.#options.isUpdate(call as Operation);

  /** It succeeded, or got a response with which a working system refuses. */
  isServed({ type, f, error = '' }: Operation): boolean {
    return type === 'fail' ? isExpectedRefusal(this.#options.workload, f, error) : type === 'ok';
  }

  enterPhase(name: PhaseName, fromMs: number): void {
    this.phase = entryOf(this.phases, name, () => ({ name, fromMs, served: 0, oldReads: 0, hadFault: false }));
  }

  /** Returns the attempt that a client's event belongs to. */
  onOperation(event: Operation): Attempt | undefined {
    const atMs = event.time / 1e6;
    if (event.type === 'invoke') {
      const plain = { call: event, atMs, rows: this.#rowsOf(event) };
      const attempt: Attempt = this.#withToken.has(event.process) ? { ...plain, mayBeAhead: true } : plain;
      for (const row of attempt.rows) row.onAttempt(attempt);
      this.pending.set(event.process, attempt);
      return attempt;
    }
    const attempt = this.pending.get(event.process);
    if (attempt === undefined) return undefined;
    this.pending.delete(event.process);
    attempt.completion = event;
    const { workload, isAvailable } = this.#options;
    const isServed = (attempt.isServed = this.isServed(event));
    // If a working system may refuse every update, only its refusals may be left to show that it serves.
    const isOk = event.type === 'ok' || (isServed && hasOnlyConditionalUpdates(workload));
    if (isOk && workload.hasMovingSessions === true) this.#withToken.add(event.process);
    let isUpdate = workload.conditionalUpdates?.includes(event.f) === true;
    for (const row of attempt.rows) {
      if (row === this.updates) isUpdate = true;
      else if (row.scope.acceptsRefusals ? isServed : isOk) row.onServed(attempt, atMs);
      else row.failed++;
    }
    if (isOk && isUpdate && isAvailable?.(event.node ?? '') !== false) this.updates.onServed(attempt, atMs);
    if (isOk) this.phase.served++;
    if (workload.reads?.isRead(attempt.call) === true) this.#onRead(attempt, isServed);
    else this.#onUpdate(attempt, event);
    return attempt;
  }

  keyRowsOf({ call }: Attempt): readonly Row[] {
    return keysOf(call).flatMap((key) => this.keys.get(key) ?? []);
  }

  #onUpdate({ call: { key, node = '' }, atMs, isServed }: Attempt, completion: Operation): void {
    if (completion.type === 'ok')
      for (const written of keysOf(completion)) entryOf(this.writtenMs, written, () => completion.time / 1e6);
    if (key === undefined || this.#options.workload.finalConflicts === undefined) return;
    const latest = entryOf(this.keyUpdates, key, (): KeyUpdates => ({}));
    if (completion.type === 'ok') this.keyUpdates.set(key, { served: { node, atMs } });
    // A standby refuses updates all the time.
    else if (isServed !== true && (latest.served?.node ?? node) === node) latest.failedMs ??= atMs;
    const failed = entryOf(this.failedKeys, node, () => new Set<string>());
    failed.delete(key);
    if (isServed !== true && failed.add(key).size > failedKeysMax) failed.delete(failed.values().next().value ?? '');
  }

  #onRead(attempt: Attempt, isServed: boolean): void {
    for (const key of keysOf(attempt.call)) {
      const writtenMs = this.writtenMs.get(key) ?? Infinity;
      if (isServed && writtenMs < this.phase.fromMs) this.phase.oldReads++;
      if (isServed) this.keys.delete(key);
      // Some clients throw when they read a key that does not exist.
      else if (writtenMs < attempt.atMs) rowOf(this.keys, key, { key }).onAttempt(attempt);
    }
  }

  #rowsOf(call: Operation): readonly Row[] {
    const { f, node = '' } = call;
    const { background = [], updates = [] } = this.#options.workload;
    const operation = operationOf(call);
    const isUpdate = this.#options.isUpdate(call);
    const ofNode = entryOf(this.#cells, node, () => new Map<string, (readonly Row[])[]>());
    const partition = this.#options.workload.partitionOf?.(call);
    const name = partition === undefined ? operation : `${operation} in ${partition}`;
    const cell = entryOf(ofNode, name, () => []);
    return (cell[Number(isUpdate)] ??= [
      rowOf(this.operations, operation, { operation, acceptsRefusals: true }),
      rowOf(this.operations, nameAtNode(operation, node), { operation, node, acceptsRefusals: true }),
      ...(partition === undefined
        ? []
        : [rowOf(this.operations, name, { operation, partition, acceptsRefusals: true })]),
      // A comparison may still be refused while each swap fails.
      ...(f === 'cas' ? [rowOf(this.operations, 'matching cas', { operation })] : []),
      ...(background.includes(f) ? [] : [this.all, rowOf(this.nodes, node, { node })]),
      ...(isUpdate ? [this.updates, rowOf(this.updatesByNode, node, { node })] : []),
      ...(isAmong(updates, call) ? [rowOf(this.updatesByKind, f, { operation })] : []),
    ]);
  }
}

const nameAtNode = (operation: string, node: NodeId): string => `${operation} at ${node}`;

const hasOnlyConditionalUpdates = ({
  declaredOperations,
  updates,
  conditionalUpdates,
}: TableOptions['workload']): boolean =>
  declaredOperations !== undefined && updates === undefined && conditionalUpdates !== undefined;

function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, create: () => Value): Value {
  if (!map.has(key)) map.set(key, create());
  return map.get(key) as Value;
}

const rowOf = (rows: Map<string, Row>, name: string, scope: Scope): Row => entryOf(rows, name, () => new Row(scope));
