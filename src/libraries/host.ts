/** The program of a node that tests a library: it starts the adapter, and offers clients what their promise needs. */

import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { Refused } from '../../systems/refused.ts';
import type { AdapterContext, Adapters, HostConfig, PromiseKind } from './adapters.ts';
import { call, offer, witness } from './calls.ts';
import type { Claims } from './claims.ts';

const { kind, module, port, toldWithinMs, withinS: _, ...context } = JSON.parse(process.argv[2] ?? '') as HostConfig;

/** So often a holder asks whether it still is one. */
const stepMs = 100;

/** Holds the lock for so long that it has to be extended twice. */
async function work(isHeld: () => boolean): Promise<string> {
  const holder = `${context.name} ${randomUUID()}`;
  for (let step = 0; step * stepMs < 2.5 * context.leaseMs && isHeld(); step++) {
    const shared = await call<ReturnType<Claims['add']>>(witness, 'claim', holder);
    if (shared !== null && (shared.claims - 1) * stepMs >= toldWithinMs)
      return `${context.name} and ${shared.other.split(' ')[0] ?? ''} both held the lock for ${toldWithinMs} ms, and neither was told`;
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

/** Large enough for several blocks of a disk, and each version differs in all of them. */
const documentOf = (version: number) => ({ version, lines: Array<string>(500).fill(`version ${version}`) });

/** What is wrong with the file; null if it is whole, or not there. */
async function damageOf(adapter: Adapters['file']): Promise<string | null> {
  try {
    const found = (await adapter.read()) as { readonly version?: number } | null | undefined;
    const isWhole = found === null || found === undefined || isDeepStrictEqual(found, documentOf(found.version ?? 0));
    return isWhole ? null : 'the file holds what nobody has written';
  } catch (thrown) {
    return `the file can't be read: ${String(thrown)}`;
  }
}

/** What a library answers with is of no use to clients, and may be no JSON. */
async function awaited(work: unknown): Promise<void> {
  await work;
}

const offers: { readonly [Kind in PromiseKind]: (adapter: Adapters[Kind]) => unknown } = {
  jobs: (adapter) => ({ add: (id: string) => awaited(adapter.add(id)) }),
  messages: (adapter) => ({ publish: (id: string) => awaited(adapter.publish(id)) }),
  lock: (adapter) => ({
    // The answer does not wait until the lock is given back, which may hang.
    hold: () =>
      new Promise((answer, fail) => {
        const refuse = (why: unknown): void => fail(new Refused(`no lock: ${String(why)}`));
        adapter.hold((isHeld) => work(isHeld).then(answer, fail)).then(() => refuse('it is taken'), refuse);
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
    return {
      async save() {
        if (damage === null) await adapter.write(documentOf(++version));
        return damage ?? 'whole';
      },
    };
  },
};

const methods: { readonly [Kind in PromiseKind]: readonly (keyof Adapters[Kind])[] } = {
  ...{ jobs: ['add'], messages: ['publish'], lock: ['hold'] },
  ...{ caches: ['set', 'get'], invalidation: ['get', 'forget'], file: ['read', 'write'] },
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
