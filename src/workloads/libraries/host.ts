/**
 * The program that each node runs in a library test: it starts the adapter, and serves the calls that clients need to
 * test the guarantee.
 */

import { randomUUID } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { Refused } from '../../definitions/refused.ts';
import type { AdapterContext, Adapters, HostConfig, PromiseKind } from './adapters.ts';
import { call, firstPort, offer, witness } from './calls.ts';
import { freshShare, type Shared } from './claims.ts';
import { hasLostEverything, lostEverything } from './lost-file.ts';
import { writeSteadily } from './writes.ts';

const {
  kind,
  module,
  port,
  toldWithinMs,
  keepsOrder,
  withinS: _,
  ...context
} = JSON.parse(process.argv[2] ?? '') as HostConfig;

/** The second process of the node `n1` is `n1/2`. */
const place = port === firstPort ? context.name : `${context.name}/${port - firstPort + 1}`;

/** How often a holder checks that it still holds the lock. */
const stepMs = 100;

/** Holds the lock long enough that it must be extended twice. `askedMs` is when the lock was requested. */
async function work(isHeld: () => boolean, requestedAtMs: number): Promise<string> {
  const holder = `${place} ${randomUUID()}`;
  const both = (other: string): string => `${place} and ${other.split(' ')[0] ?? ''} both`;
  for (let step = 0; step * stepMs < 2.5 * context.leaseMs && isHeld(); step++) {
    const isFresh = performance.now() - requestedAtMs < freshShare * context.leaseMs;
    const { any, fresh } = await call<Shared>(witness, 'claim', holder, isFresh);
    // The grace period `toldWithinMs` applies only to a holder whose lease may have expired.
    if (fresh !== null) return `${both(fresh.other)} got the lock, and no lease had ended`;
    if (any !== null && (any.claims - 1) * stepMs >= toldWithinMs)
      return `${both(any.other)} held the lock for ${toldWithinMs} ms, and neither was told`;
    await sleep(stepMs);
  }
  return 'alone';
}

/** The database behind a cache: keys are `old` until they are changed. */
const changed = new Set<string>();
const loadMs = 20;

async function load(key: string): Promise<string> {
  const value = changed.has(key) ? 'new' : 'old';
  await sleep(loadMs * Math.random());
  return value;
}

/** Spans several disk blocks, and each version differs in all of them. */
const documentOf = (version: number) => ({ version, lines: Array<string>(500).fill(`version ${version}`) });

const diskErrors = new Set<unknown>(['EIO', 'ENOSPC']);

/** What a start finds: a whole version, none, or damage, which is described. */
type Contents = 'a version' | 'none' | { readonly damage: string };

async function contentsOf(adapter: Adapters['file']): Promise<Contents> {
  try {
    const found = (await adapter.read()) as { readonly version?: number } | null | undefined;
    if (found === null || found === undefined) return 'none';
    const isWhole = isDeepStrictEqual(found, documentOf(found.version ?? 0));
    return isWhole ? 'a version' : { damage: 'the file holds what nobody has written' };
  } catch (thrown) {
    // Some libraries write when they open a file.
    if (diskErrors.has((thrown as NodeJS.ErrnoException | null)?.code))
      return sleep(stepMs).then(() => contentsOf(adapter));
    return { damage: `the file can't be read: ${String(thrown)}` };
  }
}

/** Describes the damage to the file; null if it is intact, or may never have reached the disk. */
async function damageOf(adapter: Adapters['file']): Promise<string | null> {
  const contents = await contentsOf(adapter);
  if (typeof contents === 'object') return contents.damage;
  return (await hasLostEverything(context.name, context.directory, contents === 'a version')) ? lostEverything : null;
}

/** Discards the library's result, which clients don't need and which may not be JSON. */
async function awaited(work: unknown): Promise<void> {
  await work;
}

const offers: { readonly [Kind in PromiseKind]: (adapter: Adapters[Kind]) => unknown } = {
  jobs: (adapter) => ({ add: (id: string) => awaited(adapter.add(id)) }),
  messages: (adapter) => ({ publish: (id: string) => awaited(adapter.publish(id)) }),
  lock: (adapter) => ({
    // Responds without waiting for the release, which may hang.
    hold: () =>
      new Promise((answer, fail) => {
        const refuse = (why: unknown): void => fail(new Refused(`no lock: ${String(why)}`));
        const requestedAtMs = performance.now();
        adapter
          .hold((isHeld) => work(isHeld, requestedAtMs).then(answer, fail))
          .then(() => refuse('it is taken'), refuse);
      }),
  }),
  caches: (adapter) => ({
    set: (key: string, value: string) => awaited(adapter.set(key, value)),
    get: (key: string) => adapter.get(key),
  }),
  invalidation: (adapter) => ({
    get: (key: string) => adapter.get(key),
    async change(key: string) {
      changed.add(key);
      await adapter.forget(key);
    },
  }),
  async file(adapter) {
    const damage = await damageOf(adapter);
    let version = 0;
    const write = () => ({ version: ++version, done: (async () => adapter.write(documentOf(version)))() });
    const read = async () => ((await adapter.read()) as { readonly version?: number } | null)?.version ?? null;
    // Timers are too coarse: a write that is not synced takes less than a millisecond.
    const rest = () => stat(context.directory);
    return {
      save: async () => damage ?? write().done.then(() => 'whole'),
      saveSteadily: async () => damage ?? (await writeSteadily({ write, read, rest }, keepsOrder)) ?? 'whole',
    };
  },
};

const methods: { readonly [Kind in PromiseKind]: readonly (keyof Adapters[Kind])[] } = {
  jobs: ['add'],
  messages: ['publish'],
  lock: ['hold'],
  caches: ['set', 'get'],
  invalidation: ['get', 'forget'],
  file: ['read', 'write'],
};

const { start } = (await import(pathToFileURL(resolve(module)).href)) as {
  readonly start?: (context: AdapterContext) => Promise<Readonly<Record<string, unknown>> | undefined>;
};
if (typeof start !== 'function') throw new Error(`${module} has to export a function "start"`);
const done = (id: string): Promise<void> => awaited(call(witness, 'done', id, context.name));
const adapter = await start({ ...context, done, load });
const missing = methods[kind].find((name) => typeof adapter?.[name] !== 'function');
if (missing !== undefined) throw new Error(`"start" of ${module} has to return an object with the method "${missing}"`);
offer((await offers[kind](adapter as never)) as object, port);
