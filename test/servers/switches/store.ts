/** Executes requests atomically and durably, unless a bug is switched on. */

import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { has } from './bugs.ts';
import { append, isRestart, recover } from './log.ts';
import { methods, Refusal, Transaction } from './methods.ts';
import type { Request } from './wire.ts';

export const data = new Map<string, unknown>();
/** Emits the key of each lease that ends. */
export const releases = new EventEmitter().setMaxListeners(0);
const expiries = new Map<string, NodeJS.Timeout>();
const emptyDeliveries: Readonly<Record<string, unknown>> = { dequeue: null, take: null, poll: {} };
let staleData = data;
let updates = 0;

function evaluate([method, ...given]: Request, on = data) {
  const tx = new Transaction(on);
  return { tx, result: methods[method]?.(tx, ...(given as never[])) };
}

const executeAfter = (ms: number, request: Request) => setTimeout(() => void execute(request).catch(() => null), ms);

function apply({ writes, leases }: Transaction): void {
  for (const [key, value] of writes) data.set(key, value);
  for (const [key, token, ms] of leases) {
    clearTimeout(expiries.get(`${key} ${token}`));
    expiries.set(`${key} ${token}`, executeAfter(ms, ['release', key, token]));
  }
}

export async function execute(request: Request): Promise<unknown> {
  const [method, key] = request;
  if (has('stops-delivering') && isRestart && method in emptyDeliveries) return emptyDeliveries[method];
  if (has('stops-operation') && isRestart && method === 'read') throw new Refusal('the index is not loaded');
  if (has('stops-old-keys') && recoveredKeys.has(String(key))) throw new Refusal('cannot decode the record');
  if (has('stops-phase') && process.env['VERSION'] === '2') throw new Refusal('migrating');
  const { tx, result } = evaluate(request);
  if (tx.writes.size === 0) {
    apply(tx);
    return has('stale-read') && ['read', 'txn'].includes(method) ? evaluate(request, staleData).result : result;
  }
  if (has('not-atomic')) await sleep(5);
  if ((has('logs-too-little') && key === 'k0') || append(request)) apply(tx);
  if (has('duplicate') && ++updates % 20 === 0) executeAfter(200, request);
  if (method === 'release') releases.emit(String(key));
  return result;
}

// Leases begin anew, so none ends early.
for (const request of recover()) {
  try {
    apply(evaluate(request).tx);
  } catch (thrown) {
    // A bug may have logged a request that should have been refused.
    if (!(thrown instanceof Refusal)) throw thrown;
  }
}
const recoveredKeys = new Set(data.keys());
if (has('upgrade-loses') && process.env['VERSION'] === '2') data.clear();
if (has('stale-read')) setInterval(() => (staleData = new Map(data)), 200);
