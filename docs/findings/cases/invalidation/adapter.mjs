import { createCache as createDeduping } from 'async-cache-dedupe';
import { BentoCache, bentostore } from 'bentocache';
import { memoryDriver } from 'bentocache/drivers/memory';
import { createCache } from 'cache-manager';
import { Cacheable } from 'cacheable';
import { LRUCache } from 'lru-cache';
import memoizee from 'memoizee';
import * as pMemoize9 from 'p-memoize';
import * as pMemoize8 from 'p-memoize-8';

function memoized({ default: pMemoize, pMemoizeClear }, load) {
  const get = pMemoize(load);
  return { get, forget: () => pMemoizeClear(get) };
}

export const libraries = {
  'cache-manager'(load) {
    const cache = createCache();
    return { get: (key) => cache.wrap(key, () => load(key)), forget: (key) => cache.del(key) };
  },
  cacheable(load) {
    const cache = new Cacheable();
    return { get: (key) => cache.getOrSet(key, () => load(key)), forget: (key) => cache.delete(key) };
  },
  'async-cache-dedupe'(load) {
    const cache = createDeduping({ ttl: 3600 }).define('load', (key) => load(key));
    return { get: (key) => cache.load(key), forget: (key) => cache.clear('load', key) };
  },
  bentocache(load) {
    const cache = new BentoCache({ default: 'memory', stores: { memory: bentostore().useL1Layer(memoryDriver()) } });
    return { get: (key) => cache.getOrSet({ key, factory: () => load(key) }), forget: (key) => cache.delete({ key }) };
  },
  memoizee(load) {
    const get = memoizee((key) => load(key), { promise: true });
    return { get, forget: (key) => get.delete(key) };
  },
  'p-memoize-8': (load) => memoized(pMemoize8, load),
  'p-memoize-9': (load) => memoized(pMemoize9, load),
  'lru-cache'(load) {
    const cache = new LRUCache({ max: 1000, fetchMethod: load });
    return { get: (key) => cache.fetch(key), forget: (key) => cache.delete(key) };
  },
};

export const start = async ({ load, settings: { library = 'cache-manager' } }) => libraries[library](load);
