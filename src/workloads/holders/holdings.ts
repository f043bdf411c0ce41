/**
 * Derives from a history which client held a lock, or permits of a semaphore, and when it could be sure of that.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `acquire` | `{ leaseMs, permits, of }`, or null | the token |
 * | `renew`, `release` | the token | |
 */

import type { Json, Operation, Process } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';

/** Times in ns since the start of the test. */
export interface Span {
  readonly from: number;
  readonly until: number;
}

export interface Holding {
  readonly process: Process;
  readonly token: Json;
  readonly permits: number;
  readonly acquire: Pair;
  /** The successful acquire and renewals. */
  readonly granted: readonly Pair[];
  /**
   * The intervals in which the client could be sure of the lock: from each response until half a lease after its
   * request. Clock rates may differ by 2 to 1, and the lease starts between request and response. Without a lease,
   * until the release.
   */
  readonly sure: readonly Span[];
  /** When it released the lock, or its process ended; infinite if neither happened. */
  readonly until: number;
  /** A renewal or release that was refused while the lease was certainly valid; null if there was none. */
  readonly refused: Pair | null;
}

/** The error of a renewal or release by a client that does not hold the lock. */
const notHeld = 'not held';

interface AcquireValue {
  readonly leaseMs?: number;
  readonly permits?: number;
  readonly of?: number;
}

const acquireValueOf = ({ value }: Operation): AcquireValue =>
  typeof value === 'object' && value !== null ? (value as AcquireValue) : {};

const isOk = ({ completion }: Pair): boolean => completion?.type === 'ok';

/**
 * The number of permits. The first acquire that the service handles sets it (`of`, default `most`). If several acquires
 * could have been first, the largest of their sizes counts.
 */
export function sizeOf(operations: readonly Pair[], most: number): number {
  const requests = operations.filter(({ invocation: { f } }) => f === 'acquire');
  const ends = requests.map((pair) => (isOk(pair) ? (pair.completion?.index ?? Infinity) : Infinity));
  const served = ends.reduce((least, end) => Math.min(least, end), Infinity);
  const first = requests.filter(({ invocation }) => invocation.index < served);
  return first.reduce((size, { invocation }) => Math.max(size, acquireValueOf(invocation).of ?? most), 0) || most;
}

/** The holdings of one key, in invocation order. */
export function holdingsOf(operations: readonly Pair[]): readonly Holding[] {
  /** Each acquire, with the operations of its process up to the next one, which gives up the holding. */
  const attempts: { readonly acquire: Pair; readonly own: Pair[]; next: Pair | null }[] = [];
  const current = new Map<Process, (typeof attempts)[number]>();
  for (const pair of operations) {
    const last = current.get(pair.invocation.process);
    if (pair.invocation.f !== 'acquire') last?.own.push(pair);
    else {
      if (last !== undefined) last.next = pair;
      const attempt = { acquire: pair, own: [], next: null };
      attempts.push(attempt);
      current.set(pair.invocation.process, attempt);
    }
  }
  return attempts
    .filter(({ acquire }) => isOk(acquire) && acquire.completion?.value !== false)
    .map(({ acquire, own, next }) => {
      const { process } = acquire.invocation;
      const { leaseMs = Infinity, permits = 1 } = acquireValueOf(acquire.invocation);
      const token = acquire.completion?.value ?? null;
      const release = own.find(({ invocation }) => invocation.f === 'release');
      const lost = own.find(({ completion }) => completion?.type === 'info');
      const until = Math.min(
        release?.invocation.time ?? Infinity,
        lost?.completion?.time ?? Infinity,
        next?.invocation.time ?? Infinity,
      );
      const sureUntil = ({ invocation }: Pair): number => invocation.time + (leaseMs / 2) * 1e6;
      const granted = [acquire, ...own.filter((pair) => pair.invocation.f === 'renew' && isOk(pair))];
      const sure = granted.map((pair): Span => {
        return { from: pair.completion?.time ?? 0, until: Math.min(until, sureUntil(pair)) };
      });
      const refused = own.find(({ completion }) => completion?.type === 'fail' && completion.error === notHeld);
      const last = granted.findLast(({ invocation }) => invocation.index < (refused?.invocation.index ?? 0));
      const isTooSoon = last !== undefined && (refused?.completion?.time ?? Infinity) < sureUntil(last);
      return {
        process,
        token,
        permits,
        acquire,
        granted,
        sure: joined(sure),
        until,
        refused: isTooSoon ? (refused ?? null) : null,
      };
    });
}

/** Merges sorted spans that touch or overlap, and drops empty ones. */
function joined(spans: readonly Span[]): readonly Span[] {
  const result: Span[] = [];
  for (const span of spans) {
    const last = result.at(-1);
    if (span.until <= span.from) continue;
    if (last !== undefined && span.from <= last.until)
      result[result.length - 1] = { from: last.from, until: Math.max(last.until, span.until) };
    else result.push(span);
  }
  return result;
}

/** An interval in which clients were sure of more than `most` permits in total. */
export interface Excess extends Span {
  readonly holdings: readonly Holding[];
}

export function excessOf(holdings: readonly Holding[], most: number): readonly Excess[] {
  const edges: { readonly at: number; readonly holding: Holding; readonly begins: boolean }[] = [];
  for (const holding of holdings)
    for (const { from, until } of holding.sure)
      edges.push({ at: from, holding, begins: true }, { at: until, holding, begins: false });
  // What ends at a moment makes room for what begins there.
  edges.sort((a, b) => a.at - b.at || Number(a.begins) - Number(b.begins));
  const out = new Set<Holding>();
  const found: Excess[] = [];
  let permits = 0;
  for (const [i, { at, holding, begins }] of edges.entries()) {
    if (begins) out.add(holding);
    else out.delete(holding);
    permits += begins ? holding.permits : -holding.permits;
    const until = edges[i + 1]?.at ?? at;
    if (permits > most && until > at) found.push({ from: at, until, holdings: [...out] });
  }
  return found;
}
