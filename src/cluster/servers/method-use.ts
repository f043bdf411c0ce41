/** In the client process: finds the methods that a client offers to workloads, and notices those that it calls itself. */

import { isPlain } from '../../core/inputs/values.ts';
import { isKnownMethod } from './methods.ts';

/** Clew calls these only where it needs them. */
const hooks = [
  'close',
  'final',
  'host',
  'nextMessage',
  'requestMarker',
  'resumeSession',
  'sessionToken',
  'takeStatements',
];

/** The client of `sqlClient` has these for any definition. */
const sqlMethods = ['read', 'write', 'cas', 'append', 'txn'];

/**
 * Those of the client's `methods` that the user expects some workload to call. The other methods of a class may be private,
 * and may have been called before Clew got the client.
 */
export function offeredMethods(client: object, methods: readonly string[]): readonly string[] {
  const optional = methods.includes('takeStatements') ? [...hooks, ...sqlMethods] : hooks;
  return methods.filter((name) => !optional.includes(name) && (isPlain(client) || isKnownMethod(name)));
}

/**
 * Adds each of the `names` to `used` when code looks it up, as in `this.request(…)`. The method itself stays the same,
 * and so does its `this`. A frozen client is left alone.
 */
export function watchLookups(client: object, names: readonly string[], used: Set<string>): void {
  for (const name of names) {
    if (used.has(name) || !Reflect.has(client, name)) continue;
    const own = Reflect.getOwnPropertyDescriptor(client, name);
    if (own?.get !== undefined || own?.writable === false) continue;
    let method: unknown = Reflect.get(client, name);
    Reflect.defineProperty(client, name, {
      enumerable: own?.enumerable ?? false,
      configurable: true,
      get() {
        used.add(name);
        return method;
      },
      set(other: unknown) {
        method = other;
      },
    });
  }
}
