import * as fc from 'fast-check';
import { defineSystem } from 'clew/system';
import { etcd } from './etcd.mjs';
import { ask, encode } from './node_modules/clew/systems/servers/etcd.ts';

const { name, sizes, files, run, ready, status, faultCommands, recoversWithinS } = etcd;
const call = async ({ node, key }, path, fields) => ask(node, `kv/${path}`, { key: encode(key), ...fields });

/** The same servers, judged only by a model of a key and its version. */
export const system = defineSystem({
  name,
  sizes,
  files,
  run,
  ready,
  status,
  faultCommands,
  recoversWithinS,
  claims: [],
  each: 'key',
  operations: {
    put: {
      weight: 3,
      arguments: [fc.nat(999)],
      call: async (at, value) => void (await call(at, 'put', { value: encode(value) })),
    },
    get: {
      weight: 2,
      async call(at) {
        const [entry] = (await call(at, 'range')).kvs ?? [];
        return entry === undefined ? null : { value: Number(atob(entry.value)), version: Number(entry.version) };
      },
    },
  },
  promise: class {
    entry = null;
    put(value) {
      this.entry = { value, version: (this.entry?.version ?? 0) + 1 };
    }
    get() {
      return this.entry;
    }
  },
});
