/**
 * Promises that libraries make, as definitions: `defineSystem(eachJobRuns({ name, module, needs }))`. Each operation tries the promise once
 * from beginning to end, and answers in words what it has found. So a failure shrinks to one operation.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Http } from '../../systems/operations/promises.ts';
import type { ServiceDefinition } from '../../systems/operations/service.ts';
import type { NeededServer, ServerDefinition, ServerNode } from '../../systems/server.ts';
import { modulePath } from '../core/package.ts';
import type { HostConfig, PromiseKind } from './adapters.ts';
import { call, firstPort, witness, type Address } from './calls.ts';

export interface LibraryOptions extends Pick<ServerDefinition, 'name' | 'description' | 'sizes' | 'survives'> {
  /** The adapter, from the folder of the definition: `./adapter.mjs`. */
  readonly module: string;
  /** What the library needs, such as `{ redis: redis() }`. */
  readonly needs?: Readonly<Record<string, NeededServer>>;
  /** How many processes run on each node, and share its disk; 1 by default. */
  readonly processes?: number;
  /** How many seconds the library may take, faults included, until a job has run or caches agree; 180 by default. */
  readonly withinS?: number;
}

export interface LockOptions extends LibraryOptions {
  /** The adapter gets it; 2,000 by default. */
  readonly leaseMs?: number;
  /** For so long a holder may go on after another has got the lock; 1,000 by default. */
  readonly toldWithinMs?: number;
}

export type LibraryDefinition = ServiceDefinition<Record<string, () => string>, string>;

/** Tries the promise at this node, and says what it has found. */
type Attempt = (at: (node?: ServerNode) => Address, node: ServerNode) => Promise<string>;

const usualWithinS = 180;
/** A library that needs no other machine has nothing to wait for. */
const aloneWithinS = 10;
/** Queues take up to a minute to hand out the jobs of a dead worker again. */
const recoversWithinS = 60;
/** A machine that has lost its power never says that it will not answer. */
const answersWithinMs = 10_000;
const everything = ['partition', 'packet', 'kill', 'pause', 'power', 'answer'];

/** `kept`: what each attempt has to answer. */
function library(
  kind: PromiseKind,
  kept: string,
  attempts: Readonly<Record<string, Attempt>>,
  options: LockOptions,
): LibraryDefinition {
  const {
    module,
    needs = {},
    processes = 1,
    withinS = usualWithinS,
    leaseMs = 2000,
    toldWithinMs = 1000,
    ...rest
  } = options;
  const program = (name: string, ...given: readonly string[]) => ({
    command: [process.execPath, modulePath(import.meta.url, name), ...given],
  });
  const addresses = Object.fromEntries(Object.entries(needs).map(([host, { port = 0 }]) => [host, { host, port }]));
  const operations = Object.entries(attempts).map(([name, attempt]) => {
    const port = (): number => firstPort + Math.floor(Math.random() * processes);
    const ask = ({ node }: Http): Promise<string> =>
      attempt(({ host } = node) => ({ host, port: port(), timeout: answersWithinMs + 5 * leaseMs }), node);
    return [name, { call: ask, atTheEnd: false }] as const;
  });
  class Kept {
    [name: string]: () => string;
  }
  for (const name of Object.keys(attempts)) Kept.prototype[name] = () => kept;
  return {
    ...{ sizes: [2], survives: everything, ...rest },
    ...{
      port: firstPort + processes - 1,
      answersWithinS: 2 * withinS + (answersWithinMs + 5 * leaseMs) / 1000,
      recoversWithinS: Math.min(withinS, recoversWithinS),
    },
    needs: { ...needs, [witness.host]: { port: witness.port, run: () => program('./witness'), survives: [] } },
    run: ({ name, directory, settings }) =>
      Array.from({ length: processes }, (_, i) => {
        const config: HostConfig = {
          kind,
          module,
          name,
          directory,
          settings,
          leaseMs,
          toldWithinMs,
          withinS,
          needs: addresses,
          port: firstPort + i,
        };
        return { ...program('./host', JSON.stringify(config)), cwd: '.' };
      }),
    operations: Object.fromEntries(operations),
    promise: Kept,
  };
}

/** Each job that was acknowledged runs at least once, at any node. */
export function eachJobRuns(options: LibraryOptions): LibraryDefinition {
  const { withinS = usualWithinS } = options;
  const addJob: Attempt = async (at) => {
    const id = randomUUID();
    await call(at(), 'add', id);
    const ran = await call<readonly string[]>(witness, 'wait', id, 1, 1000 * withinS);
    return ran.length > 0 ? 'ran' : `acknowledged, and not run in ${withinS} s`;
  };
  return library('jobs', 'ran', { addJob }, options);
}

/** Each message that was acknowledged arrives at each node at least once. */
export function eachMessageArrives(options: LibraryOptions): LibraryDefinition {
  const { withinS = usualWithinS } = options;
  const publish: Attempt = async (at, { nodes }) => {
    const id = randomUUID();
    await call(at(), 'publish', id);
    const got = await call<readonly string[]>(witness, 'wait', id, nodes.length, 1000 * withinS);
    const lacking = nodes.map(({ name }) => name).filter((name) => !got.includes(name));
    return lacking.length === 0 ? 'arrived' : `acknowledged, and not at ${lacking.join(', ')} in ${withinS} s`;
  };
  return library('messages', 'arrived', { publish }, options);
}

/** A lock never has two holders for long: one that has lost it is told. */
export function oneHolder(options: LockOptions): LibraryDefinition {
  return library('lock', 'alone', { hold: (at) => call<string>(at(), 'hold') }, options);
}

/** Caches that are kept in step come to hold the same value, or none. */
export function cachesAgree(options: LibraryOptions): LibraryDefinition {
  const { withinS = usualWithinS } = options;
  const setting =
    (atOnce: boolean): Attempt =>
    async (at, { nodes }) => {
      const key = randomUUID();
      const sets = [];
      for (const node of nodes) {
        const set = call(at(node), 'set', key, `of ${node.name}`);
        sets.push(atOnce ? set : await set);
      }
      await Promise.all(sets);
      for (let ms = 0; ; ms = 2 * ms + 10) {
        const values = await Promise.all(nodes.map((node) => call(at(node), 'get', key)));
        if (new Set(values.filter((value) => value !== null)).size <= 1) return 'the same';
        const held = nodes.map(({ name }, i) => `${name} has the value ${String(values[i])}`);
        if (ms >= 1000 * withinS) return `after ${withinS} s, ${held.join(', ')}`;
        await sleep(Math.min(ms + 10, 1000 * withinS - ms));
      }
    };
  return library('caches', 'the same', { setInTurns: setting(false), setAtOnce: setting(true) }, options);
}

/** A cache does not keep what it was told to forget, also where it was loading that at the moment. */
export function forgetsForGood(options: LibraryOptions): LibraryDefinition {
  const changeWhileLoading: Attempt = async (at) => {
    const [key, place] = [randomUUID(), at()];
    await Promise.allSettled([call(place, 'get', key), call(place, 'change', key)]).then(([, change]) => {
      if (change.status === 'rejected') throw change.reason;
    });
    const value = await call(place, 'get', key);
    return value === 'new' ? 'the new value' : `the ${String(value)} value, after it was forgotten`;
  };
  // The database is in the memory of the node, which must therefore live.
  const usual = { sizes: [1], survives: ['pause'], withinS: aloneWithinS };
  return library('invalidation', 'the new value', { changeWhileLoading }, { ...usual, ...options });
}

/** After a crash or a power cut, a file holds one of the versions that were written to it. */
export function fileStaysWhole(options: LibraryOptions): LibraryDefinition {
  const usual = { sizes: [1], survives: ['kill', 'power'], withinS: aloneWithinS };
  return library('file', 'whole', { save: (at) => call<string>(at(), 'save') }, { ...usual, ...options });
}
