/**
 * Chooses the requests of an exploration: the first operations of the workload, on one key, or on two for transactions.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Request, Response } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { UsageError } from '../../core/errors.ts';
import { initialContext, withBusy } from '../../workloads/generator/context.ts';
import type { Generator, Invocation } from '../../workloads/generator/generator.ts';
import type { Workload, WorkloadMix } from '../../workloads/workload.ts';

/** Of this many seeds, the one with the most varied operations is used. */
const seedsMax = 50;

export interface ClientRequests {
  readonly requests: readonly Request[];
  /** Whether each operation is a single request, so that the responses are enough for the workload's checkers. */
  readonly isWhole: boolean;
}

/** Throws a UsageError if the workload's operations can't be sent as standalone requests. */
export async function requestsOf(workload: Workload, nodes: readonly string[], count: number): Promise<ClientRequests> {
  if (workload.steadyClocks === true) {
    throw new UsageError(
      `can't explore with the workload ${workload.name}: it assumes bounded clock drift, and explore does not bound it`,
    );
  }
  let best: readonly Invocation[] = [];
  const may = (mix: keyof WorkloadMix): boolean => workload.mixes?.includes(mix) === true;
  const mix = may('transactionLength')
    ? { activeKeys: 2, transactionLength: 2 }
    : may('activeKeys')
      ? { activeKeys: 1 }
      : {};
  for (let seed = 1; seed <= seedsMax && count > 0; seed++) {
    const drawn = draw(workload.generator({ seed, concurrency: count, nodes, mix }), count, seed);
    if (variety(drawn) > variety(best)) best = drawn;
  }
  if (best.length < count) throw new UsageError(`the workload ${workload.name} does not begin with ${count} requests`);
  const sent = await Promise.all(best.map((operation) => requestFor(operation, workload, nodes)));
  return { requests: sent.map(({ request }) => request), isWhole: sent.every(({ isWhole }) => isWhole) };
}

const variety = (operations: readonly Invocation[]): number =>
  new Set(operations.map(({ f }) => f)).size +
  operations.reduce((sum, { f, value }) => sum + (f === 'txn' ? partsOf(value).size : 0), 0);

/** What a transaction does to which keys. */
const partsOf = (value: Invocation['value']): ReadonlySet<string> =>
  new Set((value as readonly (readonly unknown[])[]).map(([f, key]) => JSON.stringify([f, key])));

/** The first operation of each of `count` clients. */
function draw(generator: Generator, count: number, seed: number): readonly Invocation[] {
  const operations: Invocation[] = [];
  let context = initialContext(count, seed);
  let rest: Generator | null = generator;
  while (operations.length < count && rest !== null) {
    const step = rest.next(context);
    if (step.kind !== 'operation') break;
    operations.push(step.operation);
    context = withBusy(context, step.operation.time, Number(step.operation.process));
    rest = step.rest;
  }
  return operations;
}

/** The first request that the workload's client sends for an operation. `isWhole` if it equals the operation itself. */
async function requestFor(operation: Invocation, workload: Workload, nodes: readonly string[]) {
  const { f, key, value } = operation;
  const request = await firstRequest(operation, workload, nodes);
  if (request === null) {
    throw new UsageError(
      `can't explore with the workload ${workload.name}: its clients do more than send "${f}" and wait for the response`,
    );
  }
  const whole = { f, ...(key === undefined ? {} : { key }), value };
  return { request, isWhole: isDeepStrictEqual(request, whole) };
}

async function firstRequest(
  operation: Invocation,
  workload: Workload,
  nodes: readonly string[],
): Promise<Request | null> {
  const never = new Promise<never>(() => undefined);
  const { promise, resolve } = Promise.withResolvers<Request | null>();
  const cluster = {
    kind: 'sim',
    nodes,
    traitorsMax: null,
    clock: { now: () => 0, after: () => () => undefined, sleep: () => never },
    connect: (node: string) => ({
      node,
      request(request: Request): Promise<Response> {
        if (request.f === 'open-session') return Promise.resolve({ type: 'fail', error: 'unknown operation' });
        resolve(request);
        return never;
      },
      close: () => undefined,
    }),
  };
  const client = workload.open(cluster as unknown as Cluster, nodes[0] ?? '', 0);
  if (client.setup !== undefined) return null;
  client.invoke(operation).catch(() => resolve(null));
  setImmediate(() => resolve(null));
  return promise;
}
