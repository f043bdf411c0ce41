/**
 * For each fault of docs/findings, the smallest change to its package that takes away the cause which the page names. These prove a cause,
 * and are no proposals: some would not do on a real machine.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The file, from node_modules; a text that it has once; and what takes its place, in which `$&` is that text. */
type Edit = readonly [file: string, found: string, instead: string];

const publish = 'aedes/lib/handlers/publish.js';
const persistence = 'aedes-persistence-redis/asyncPersistence.js';
const redlock = 'redlock/dist/esm/index.js';
const semaphore = 'redis-semaphore/lib/Lock.js';
const note = (key: string): string => `$& (globalThis.deleted ??= new Set()).add(${key});`;
const unlessNoted = (key: string): string => `if (!globalThis.deleted?.has(${key})) $&`;

export const patches = {
  'aedes acknowledges first': [
    [
      publish,
      'case 1:',
      '$& return client.broker.publish(packet, client, (err) => (err ? done(err) : write(client, new PubAck(packet), done)))',
    ],
  ],
  'aedes stores the id first': [
    [publish, 'client.broker.persistence.incomingStorePacket(client, packet)', 'Promise.resolve()'],
    [
      publish,
      '                write(client, new PubRec(packet), done)',
      'client.broker.persistence.incomingStorePacket(client, packet).then(() => $&, done)',
    ],
  ],
  'aedes stores the PUBREL last': [
    [
      persistence,
      'const removed = await db.lrem(clientListKey, 0, pktKey)',
      `const script = "redis.call('set', KEYS[2], ARGV[2]) if redis.call('lrem', KEYS[1], 0, ARGV[1]) == 1 then redis.call('rpush', KEYS[1], KEYS[2]) end return 0"
      const removed = await db.eval(script, 2, clientListKey, clientUpdateKey, pktKey, msgpack.encode(packet))`,
    ],
  ],
  'redlock retries an extension': [[redlock, 'this.redlock.extend(this, duration', '$&, { retryCount: 0 }']],
  'redlock has no timer for the lease': [
    [
      redlock,
      'function queue() {',
      '$& const held = lock; setTimeout(() => lock === held && controller.abort(), held.expiration - Date.now());',
    ],
  ],
  'redis-semaphore has no timer for the lease': [
    [semaphore, 'const refreshed = await this._refresh();', 'const asked = Date.now(); $& this.since = asked;'],
    [semaphore, '_startRefresh() {', '$& this.since = Date.now();'],
    [
      semaphore,
      'get isAcquired() {',
      '$& if (Date.now() > this.since + this._acquireOptions.lockTimeout) return false;',
    ],
  ],
  'redis-semaphore does not catch a failed refresh': [
    [semaphore, 'setInterval(this._processRefresh', 'setInterval(() => this._processRefresh().catch(() => {})'],
  ],
  'cacheable applies events in no common order': [
    ['cacheable/dist/index.mjs', 'if (data.cacheId !== cacheId) await storage.set(', 'await storage.set('],
  ],
  'qified listens for no error': [
    [
      '@qified/redis/dist/index.mjs',
      'this.sub = this.pub.duplicate();',
      "$& for (const client of [this.pub, this.sub]) client.on('error', () => {});",
    ],
  ],
  'bee-queue leaves a promise unhandled': [
    ['bee-queue/lib/queue.js', 'if (!cb) promise.catch(this._emitErrorAfterTick);', '$& else promise.catch(() => {});'],
    ['bee-queue/lib/queue.js', 'return interval && !this.checkTimer', 'const second = interval && !this.checkTimer'],
    ['bee-queue/lib/queue.js', '      : promise;', '$& second.catch(() => {}); return second;'],
  ],
  'steno awaits the next write': [
    ['steno/lib/index.js', 'await this.write(nextData);', 'this.write(nextData).catch(() => {});'],
  ],
  'steno does not sync': [['steno/lib/index.js', "data, 'utf-8')", 'data, { flush: true })']],
  'nedb counts the last line': [
    ['@seald-io/nedb/lib/persistence.js', 'options.corruptAlertThreshold : 0.1', 'options.corruptAlertThreshold : 1'],
  ],
  'cache-manager stores after a delete': [
    ['cache-manager/dist/index.mjs', 'const del = async (key) => {', note('key')],
    ['cache-manager/dist/index.mjs', 'await set(stores, key, result, ttl);', unlessNoted('key')],
  ],
  'cacheable stores after a delete': [
    ['cacheable/dist/index.mjs', 'async delete(key) {', note('key')],
    [
      '@cacheable/utils/dist/index.mjs',
      'await options.cache.set(keyString, result, options.ttl);',
      unlessNoted('keyString'),
    ],
  ],
  'async-cache-dedupe stores after a delete': [
    ['async-cache-dedupe/src/cache.js', 'async clear (value) {', note('value')],
    ['async-cache-dedupe/src/cache.js', 'await this.set(storageKey, result, ttl)', unlessNoted('key')],
  ],
  'bentocache stores after a delete': [
    ['bentocache/build/index.js', 'async delete(rawOptions) {', note('rawOptions.key')],
    [
      'bentocache/build/index.js',
      'await this.#stack.set(params.key, result, params.options);',
      unlessNoted('params.key'),
    ],
  ],
  'opossum takes any success for a trial': [
    ['opossum/lib/circuit.js', 'const args = rest.slice();', '$& const isTrial = this.halfOpen;'],
    ['opossum/lib/circuit.js', "this.emit('success', result, (Date.now() - latencyStartTime)", '$&, isTrial'],
    [
      'opossum/lib/circuit.js',
      "this.on('success', _ => {",
      "this.on('success', (_, ms, isTrial) => { if (!isTrial) return;",
    ],
  ],
  // Nothing comes between two synchronous calls of a simulated process.
  'proper-lockfile removes a lock that it has seen earlier': [
    [
      'proper-lockfile/lib/lockfile.js',
      'removeLock(file, options, (err) => {\n                if (err) {',
      `((then) => {
        const now = fs.statSync(lockfilePath, { throwIfNoEntry: false });
        if (now && isLockStale(now, options)) fs.rmdirSync(lockfilePath);
        fs.stat(lockfilePath, () => then());
      })((err) => { if (err) {`,
    ],
  ],
  'graphile-worker leaves a promise unhandled': [
    ['graphile-worker/dist/worker.js', 'completeJob(job);', 'completeJob(job).catch(() => {});'],
  ],
  'express-session ends the response': [
    ['express-session/index.js', 'req.session.save(function onsave(err) {', '$& if (err) return res.destroy();'],
  ],
} as const satisfies Readonly<Record<string, readonly Edit[]>>;

export type Cause = keyof typeof patches;

/** Runs `action` while the packages of the project in `folder` do not have these causes. */
export async function without<Result>(
  folder: string,
  causes: readonly Cause[],
  action: () => Promise<Result>,
): Promise<Result> {
  const originals = new Map<string, string>();
  try {
    for (const [file, found, instead] of causes.flatMap((cause): readonly Edit[] => patches[cause])) {
      const path = join(folder, 'node_modules', file);
      const text = readFileSync(path, 'utf8');
      if (text.split(found).length !== 2) throw new Error(`${file} has to have this once: ${found}`);
      if (!originals.has(path)) originals.set(path, text);
      writeFileSync(path, text.replace(found, instead));
    }
    return await action();
  } finally {
    for (const [path, text] of originals) writeFileSync(path, text);
  }
}
