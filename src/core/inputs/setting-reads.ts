/** Notices a setting that a definition never reads. Settings have no declared type, so only their use shows a wrong name. */

import { isNearMiss } from '../errors.ts';

/** By system: the names that its code has looked up, with or without success, in any run of this thread. */
const lookups = new Map<string, Set<string>>();

export const settingReadsOf = (system: string): Set<string> => lookups.getOrInsertComputed(system, () => new Set());

const originals = new WeakMap<object, object>();

/** For Clew's own look at the settings, which is no use of them. */
export const unwatched = <Settings extends object>(settings: Settings): Settings =>
  (originals.get(settings) ?? settings) as Settings;

/** Returns a function that copies settings into an object which records each lookup. Unlike a Proxy, that can be cloned. */
export const settingsWatcher =
  (system: string) =>
  <Settings extends object>(settings: Settings): Settings => {
    if (Object.keys(settings).length === 0) return settings;
    const reads = settingReadsOf(system);
    const absent = new Proxy(Object.prototype, {
      get(prototype, name, receiver): unknown {
        if (typeof name === 'string' && !(name in prototype)) reads.add(name);
        return Reflect.get(prototype, name, receiver);
      },
    });
    const watched = Object.create(absent) as Settings;
    for (const name of Object.keys(settings)) {
      Object.defineProperty(watched, name, {
        enumerable: true,
        configurable: true,
        get(): unknown {
          reads.add(name);
          return Reflect.get(settings, name);
        },
        set: (value: unknown) => void Object.defineProperty(watched, name, { value, writable: true }),
      });
    }
    originals.set(watched, unwatched(settings));
    return watched;
  };

export interface UnreadSettings {
  readonly text: string;
  /** The system has looked for a similar name in vain, so it did not run as the user meant. */
  readonly isMisspelt: boolean;
}

/** Null if the system has read all `given` settings besides the `known` ones, or has never had them in this thread. */
export function unreadSettings(system: string, given: object, known: readonly string[]): UnreadSettings | null {
  const reads = lookups.get(system);
  const unread = Object.keys(given).filter((name) => reads?.has(name) === false && !known.includes(name));
  if (unread.length === 0) return null;
  const missed = [...(reads ?? [])].filter((name) => !Object.hasOwn(given, name));
  const meant = missed.find((name) => unread.some((one) => isNearMiss(one, name)));
  const problem = `${system} has not read the setting ${unread.map((name) => `"${name}"`).join(' or ')}`;
  return {
    text: meant === undefined ? `${problem}, which therefore had no effect.` : `${problem}; did you mean "${meant}"?`,
    isMisspelt: meant !== undefined,
  };
}
