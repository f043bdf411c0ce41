/**
 * Ready-made system definitions for guarantees that libraries give: `defineSystem(eachJobRuns({ name, module, needs
 * }))`. Each operation tests the guarantee once, end to end, and returns a text that describes the outcome. A failure
 * therefore shrinks to one operation.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Http } from '../../definitions/operations/promises.ts';
import type { ServiceDefinition } from '../../definitions/operations/service.ts';
import type { NeededServer, ServerDefinition, ServerNode, ServerSystem } from '../../definitions/server.ts';
import { modulePath } from '../../core/package.ts';
import type { HostConfig, PromiseKind } from './adapters.ts';
import { call, firstPort, witness, type Address } from './calls.ts';
import { rivalsFor } from './claims.ts';

/**
 * The options that all ready-made guarantees of libraries take.
 * @see docs/guides/libraries.md
 */
export interface LibraryOptions extends Pick<
  ServerDefinition,
  'name' | 'description' | 'sizes' | 'survives' | 'outageS'
> {
  /** The adapter's path, relative to the definition's folder: `./adapter.mjs`. */
  readonly module: string;
  /** What the library needs, such as `{ redis: redis() }`. */
  readonly needs?: Readonly<Record<string, NeededServer>>;
  /** How many processes run on each node, and share its disk; 1 by default. */
  readonly processes?: number;
  /** How many seconds the library may take, faults included, until a job has run or caches agree; 240 by default. */
  readonly withinS?: number;
}

/** The options of `oneHolder`. */
export interface LockOptions extends LibraryOptions {
  /** The lease that is passed to the adapter; 2,000 by default. */
  readonly leaseMs?: number;
  /** How long a holder may continue after another has acquired the lock; 1,000 by default. */
  readonly toldWithinMs?: number;
}

/** The options of `cachesAgree` and `fileStaysWhole`. */
export interface OrderOptions extends LibraryOptions {
  /** Whether the library promises that the later of two writes wins. False by default. */
  readonly keepsOrder?: boolean;
}

export type LibraryDefinition = ServiceDefinition<Record<string, () => string>, string> &
  Pick<ServerSystem, 'faultCommands'>;

/** Tests the guarantee once at this node, and describes the outcome. */
type Attempt = (at: (node?: ServerNode, process?: number) => Address, node: ServerNode) => Promise<string>;

/** Each sentence is a failure class, so that a campaign reports a library's bugs separately. */
interface Promised {
  /** The expected result of every attempt. */
  readonly kept: string;
  /** The statement that any other result violates. */
  readonly sentence: string;
  /**
   * Further statements, each with a pattern for the results that violate it instead. A run fails with the first
   * statement that it violates.
   */
  readonly further?: Readonly<Record<string, RegExp>>;
  /** Weights for attempts that should be less frequent than the others. */
  readonly weights?: Readonly<Record<string, number>>;
  /** Attempts that would blame the library for a step that a trial holds. */
  readonly timed?: readonly string[];
}

const defaultWithinS = 240;
/** A library that needs no other machine has nothing to wait for. */
const aloneWithinS = 10;
/** Queues take up to a minute to hand out the jobs of a dead worker again. */
const recoversWithinS = 60;
/** A machine that has lost power does not reset its connections, so calls need a timeout. */
const answersWithinMs = 10_000;
const everything = ['partition', 'packet', 'kill', 'pause', 'power', 'answer', 'outage'];

function library(
  kind: PromiseKind,
  { kept, sentence, further = {}, weights = {}, timed = [] }: Promised,
  attempts: Readonly<Record<string, Attempt>>,
  options: LockOptions & OrderOptions,
): LibraryDefinition {
  const {
    module,
    needs = {},
    processes = 1,
    withinS = defaultWithinS,
    leaseMs = 2000,
    toldWithinMs = 1000,
    keepsOrder = false,
    ...rest
  } = options;
  const program = (name: string, ...given: readonly string[]) => ({
    command: [process.execPath, modulePath(import.meta.url, name), ...given],
  });
  const addresses = Object.fromEntries(Object.entries(needs).map(([host, { port = 0 }]) => [host, { host, port }]));
  const operations = Object.entries(attempts).map(([name, attempt]) => {
    const any = (): number => Math.floor(Math.random() * processes);
    const timeout = answersWithinMs + 5 * leaseMs;
    const ask = ({ node }: Http): Promise<string> =>
      attempt(({ host } = node, process = any()) => ({ host, port: firstPort + process, timeout }), node);
    return [
      name,
      { call: ask, atTheEnd: false, weight: weights[name] ?? 1, mayBeHeld: !timed.includes(name) },
    ] as const;
  });
  const brokenBy = (answer: string): string | null =>
    answer === kept ? null : (Object.keys(further).find((other) => further[other]?.test(answer)) ?? sentence);
  const always = [sentence, ...Object.keys(further)].map((one) => {
    const holds = (answer: string): boolean => brokenBy(answer) !== one;
    return [one, Object.fromEntries(Object.keys(attempts).map((name) => [name, holds]))] as const;
  });
  return {
    sizes: [2],
    survives: everything,
    ...rest,
    port: firstPort + processes - 1,
    answersWithinS: 2 * withinS + (answersWithinMs + 5 * leaseMs) / 1000,
    recoversWithinS: Math.min(withinS, recoversWithinS),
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
          // Each process numbers its own writes.
          keepsOrder: keepsOrder && processes === 1,
          needs: addresses,
          port: firstPort + i,
        };
        return { ...program('./host', JSON.stringify(config)), cwd: '.', label: module.replace(/^.*[\\/]/, '') };
      }),
    operations: Object.fromEntries(operations),
    always: Object.fromEntries(always),
    // The statements are the whole specification, so there is no model class.
    promise: undefined as never,
  };
}

/** Each job that was acknowledged runs at least once, at any node. */
export function eachJobRuns(options: LibraryOptions): LibraryDefinition {
  const { withinS = defaultWithinS } = options;
  const addJob: Attempt = async (at) => {
    const id = randomUUID();
    await call(at(), 'add', id);
    const ran = await call<readonly string[]>(witness, 'wait', id, 1, 1000 * withinS);
    return ran.length > 0 ? 'ran' : `acknowledged, and not run in ${withinS} s`;
  };
  return library('jobs', { kept: 'ran', sentence: 'each job runs' }, { addJob }, { sizes: [2, 1], ...options });
}

/** Each message that was acknowledged arrives at each node at least once. */
export function eachMessageArrives(options: LibraryOptions): LibraryDefinition {
  const { withinS = defaultWithinS } = options;
  const publish: Attempt = async (at, { nodes }) => {
    const id = randomUUID();
    await call(at(), 'publish', id);
    const got = await call<readonly string[]>(witness, 'wait', id, nodes.length, 1000 * withinS);
    const lacking = nodes.map(({ name }) => name).filter((name) => !got.includes(name));
    return lacking.length === 0 ? 'arrived' : `acknowledged, and not at ${lacking.join(', ')} in ${withinS} s`;
  };
  return library('messages', { kept: 'arrived', sentence: 'each message arrives' }, { publish }, options);
}

export const givenOnce = 'a lock is given to one at a time';

/** Mutual exclusion: only one process holds the lock at a time. The library notifies a holder that loses the lock. */
export function oneHolder(options: LockOptions): LibraryDefinition {
  const { processes = 1, needs = {} } = options;
  const rivals = rivalsFor(Object.keys(needs));
  // A race for a free or stale lock is shorter than the gap between two clients' calls, so one operation makes them
  // all.
  const holdAtOnce: Attempt = async (at, { nodes }) => {
    const all = nodes.flatMap((node) =>
      Array.from({ length: rivals * processes }, (_, i) => call<string>(at(node, i % processes), 'hold')),
    );
    const answers = (await Promise.allSettled(all)).flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    return answers.find((answer) => answer !== 'alone') ?? answers[0] ?? Promise.race(all);
  };
  const promised = {
    kept: 'alone',
    sentence: givenOnce,
    further: { 'a holder that has lost its lock is told': /neither was told$/ },
  };
  return library('lock', promised, { hold: (at) => call<string>(at(), 'hold'), holdAtOnce }, options);
}

const laterWins = 'the later write wins';
const earlierValue = 'the caches have an earlier value than the last one that was acknowledged';

/** Synchronised caches eventually hold the same value, or none. */
export function cachesAgree(options: OrderOptions): LibraryDefinition {
  const { withinS = defaultWithinS, keepsOrder = false } = options;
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
        const [agreed, ...others] = new Set(values.filter((value) => value !== null));
        const isStale = keepsOrder && !atOnce && agreed !== undefined && agreed !== `of ${nodes.at(-1)?.name ?? ''}`;
        if (others.length === 0 && !isStale) return 'the same';
        if (others.length === 0 && ms >= 1000 * withinS) return `after ${withinS} s, ${earlierValue}`;
        const held = nodes.map(({ name }, i) => `${name} has the value ${String(values[i])}`);
        if (ms >= 1000 * withinS) return `after ${withinS} s, ${held.join(', ')}`;
        await sleep(Math.min(ms + 10, 1000 * withinS - ms));
      }
    };
  return library(
    'caches',
    { kept: 'the same', sentence: 'caches come to agree', further: { [laterWins]: new RegExp(earlierValue) } },
    { setInTurns: setting(false), setAtOnce: setting(true) },
    options,
  );
}

/** A cache does not keep an invalidated value, even if it was loading that value during the invalidation. */
export function forgetsForGood(options: LibraryOptions): LibraryDefinition {
  const changeWhileLoading: Attempt = async (at) => {
    const [key, place] = [randomUUID(), at()];
    await Promise.allSettled([call(place, 'get', key), call(place, 'change', key)]).then(([, change]) => {
      if (change.status === 'rejected') throw change.reason;
    });
    const value = await call(place, 'get', key);
    return value === 'new' ? 'the new value' : `the ${String(value)} value, after it was forgotten`;
  };
  // The database is in the node's memory, so the node must not be killed.
  const defaults = { sizes: [1], survives: ['pause'], withinS: aloneWithinS };
  const promised = { kept: 'the new value', sentence: 'a value that was forgotten does not come back' };
  return library('invalidation', promised, { changeWhileLoading }, { ...defaults, ...options });
}

/**
 * After a crash or a power cut, a file holds one of the versions that were written to it. Each write reports its own
 * outcome, and the later of two overlapping writes wins.
 */
export function fileStaysWhole(options: OrderOptions): LibraryDefinition {
  const defaults = { sizes: [1], survives: ['kill', 'power', 'disk', 'pause'], withinS: aloneWithinS };
  const promised = {
    kept: 'whole',
    sentence: 'the file stays whole',
    further: {
      'a write fails by its own error only': /the error of a later one$/,
      'later writes do not keep a write waiting': /^a write has no answer/,
      [laterWins]: /^an earlier write replaced/,
    },
    weights: { saveSteadily: 0.1 },
    timed: ['saveSteadily'],
  };
  const attempts: Readonly<Record<string, Attempt>> = {
    save: (at) => call<string>(at(), 'save'),
    saveSteadily: (at) => call<string>(at(), 'saveSteadily'),
  };
  return library('file', promised, attempts, { ...defaults, ...options });
}
