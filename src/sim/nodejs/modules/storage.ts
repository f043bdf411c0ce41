/** `sessionStorage` for one process, and `localStorage`. Node has one storage for the whole thread. */

import type { OwnGlobals } from '../globals.ts';
import type { Process } from '../../os/process.ts';
import { errorOf } from './natives/index.ts';

const contents = new WeakMap<Storage, Map<string, string>>();
const itemsOf = (storage: Storage): Map<string, string> => contents.get(storage) as Map<string, string>;
const keysOf = (storage: Storage): string[] => [...itemsOf(storage).keys()].toSorted();

class Storage {
  constructor() {
    throw errorOf('ERR_ILLEGAL_CONSTRUCTOR');
  }
  get length(): number {
    return itemsOf(this).size;
  }
  key(index: number): string | null {
    return keysOf(this)[index] ?? null;
  }
  getItem(key: unknown): string | null {
    return itemsOf(this).get(String(key)) ?? null;
  }
  setItem(key: unknown, value: unknown): void {
    itemsOf(this).set(String(key), String(value));
  }
  removeItem(key: unknown): void {
    itemsOf(this).delete(String(key));
  }
  clear(): void {
    itemsOf(this).clear();
  }
}

/** Its items are also its properties. */
function emptyStorage(): Storage {
  const items = new Map<string, string>();
  const storage: Storage = new Proxy(Object.create(Storage.prototype) as Storage, {
    get: (target, name): unknown => (name in target ? Reflect.get(target, name, storage) : items.get(name as string)),
    set: (_target, name, value) => Boolean(items.set(String(name), String(value))),
    has: (target, name) => name in target || items.has(name as string),
    deleteProperty: (_target, name) => (items.delete(name as string), true),
    ownKeys: () => keysOf(storage),
    getOwnPropertyDescriptor(_target, name) {
      const value = items.get(name as string);
      return value === undefined ? undefined : { value, writable: true, enumerable: true, configurable: true };
    },
  });
  contents.set(storage, items);
  return storage;
}

/** It exists only with an option of `node`, which the simulator does not support. */
function localStorage(process: Process): undefined {
  const warning = 'localStorage is not available because --localstorage-file was not provided.';
  process.own('localStorage', () => process.warn(warning, 'ExperimentalWarning'));
}

export const storageGlobals: OwnGlobals = {
  Storage: () => Storage,
  sessionStorage: (process) => process.own('sessionStorage', emptyStorage),
  localStorage,
};
