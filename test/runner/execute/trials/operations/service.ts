/** A scripted service with accounts, and the source of trials for it. */

import * as fc from 'fast-check';
import type { Cluster } from '../../../../../src/cluster/cluster.ts';
import type { CallWatch } from '../../../../../src/cluster/faults.ts';
import type { Json } from '../../../../../src/core/json.ts';
import { pairsOf } from '../../../../../src/history/compact-history.ts';
import type { Run } from '../../../../../src/runner/execute/run.ts';
import { operationsSource } from '../../../../../src/runner/execute/trials/operations/source.ts';
import type { CallSource } from '../../../../../src/runner/execute/trials/source.ts';
import { parseInvocation } from '../../../../../src/workloads/service/calls.ts';
import { referencesOf } from '../../../../../src/workloads/service/references.ts';
import { serviceWorkload } from '../../../../../src/workloads/service/workload.ts';
import type { AnyPromises } from '../../../../../src/definitions/operations/promises.ts';
import { callWatch, withFaultControl } from '../../../scripts.ts';
import { inTrial, type ScriptedParts } from '../../scripted-trial.ts';

/** An argument that is the result of that operation. */
export const resultOf = (f: string) => fc.constant({ $resultOf: f, part: '', pick: 0 });

export const accounts = {
  pay: { arguments: [resultOf('open')] },
  open: {},
  get: { arguments: [resultOf('open')] },
};

export interface Request {
  readonly f: string;
  readonly args: readonly Json[];
  /** The operations that were called before it, since the last reset. */
  readonly earlier: readonly string[];
}

export interface Service {
  readonly operations?: object;
  /** Further fields of the definition's promises. */
  readonly promises?: object;
  readonly fields?: object;
  /** A number is the status of a refusal or an error. Default: the result is the number of calls since the last reset. */
  readonly respond?: (request: Request) => number | { readonly answer: Json } | undefined;
  /** What each random choice draws. Default: 0. */
  readonly chance?: number;
  readonly moves?: readonly string[];
}

/** Each call makes two file operations, and only `get` reads. */
function clusterOf({ respond }: Service, cluster: Cluster) {
  let earlier: string[] = [];
  let listener: Parameters<CallWatch['listen']>[0] = {};
  const steps = [1, 2].map(() => ({ kind: 'file', node: 'n1' }) as const);
  const connect = (node: string) => ({
    node,
    close: () => undefined,
    async request({ value }: { value: Omit<Request, 'earlier'> }) {
      for (const process of [0, 1, 2]) listener.onCall?.(`process ${process}`, steps);
      await cluster.clock.sleep(1);
      const response = respond?.({ ...value, earlier }) ?? { answer: earlier.length };
      earlier = [...earlier, value.f];
      if (typeof response === 'object') return { type: 'ok', value: { ...response, isRead: value.f === 'get' } };
      return response === 429 || response >= 500
        ? { type: 'fail', error: `${response} no` }
        : { type: 'ok', value: { refused: response } };
    },
  });
  const calls = { ...callWatch.calls, listen: (given: typeof listener) => void (listener = given) };
  return {
    ...withFaultControl({ calls })(cluster),
    connect,
    reset: async () => void (earlier = []),
    dataChanges: async () => null,
  };
}

/** Such as `3 pay(1)` for the call with the number 3 that refers to the result of the first. A reset is `restore` or `restart`. */
function callsOf({ history }: Run): readonly string[] {
  return pairsOf(history).map(({ invocation: { f, value } }) => {
    const { n, args, drawn = args } = parseInvocation(value);
    return n === 0
      ? ((value as { how?: string } | null)?.how ?? f)
      : `${n} ${f}(${referencesOf({ args: drawn }).join()})`;
  });
}

export interface ServiceParts extends Omit<ScriptedParts, 'source'> {
  readonly source: CallSource;
  /** The calls since this was last called. */
  readonly newCalls: () => string;
  /** The keys of each call for final reads. */
  readonly finalKeys: readonly (readonly string[])[];
}

export function withService<Result>(service: Service, work: (parts: ServiceParts) => Promise<Result>): Promise<Result> {
  const promises = { operations: service.operations ?? accounts, ...service.promises } as unknown as AnyPromises;
  const script = {
    nodes: ['n1'],
    plan: { concurrency: 3 },
    course: { trials: { moves: service.moves ?? [], faults: {} } },
    fields: { promises, ...service.fields },
    workload: serviceWorkload(promises),
    cluster: (cluster: Cluster) => clusterOf(service, cluster),
  };
  return inTrial(script, service.chance ?? 0, (parts) => {
    const { run, clients, prng } = parts;
    const finalKeys: (readonly string[])[] = [];
    const source = operationsSource(run, promises, clients, async (keys) => void finalKeys.push(keys), prng);
    let seen = 0;
    const newCalls = (): string => {
      const calls = callsOf(run).slice(seen);
      seen += calls.length;
      return calls.join(' ');
    };
    return work({ ...parts, source, newCalls, finalKeys });
  });
}
