/** The settings that a definition's functions get. A plan has only those that were given or drawn. */

import type { Settings } from './protocol.ts';

/**
 * Adds the first value of each of a server's `variations` that is not given. A protocol has its defaults in its code. Every
 * function of a definition has to get this result, or it would describe another system than the one that runs.
 */
export function withDefaultSettings(system: object, given: Settings): Settings {
  if (!('client' in system)) return given;
  const { variations = {} } = system as { readonly variations?: Readonly<Record<string, readonly Settings[string][]>> };
  return { ...Object.fromEntries(Object.entries(variations).map(([name, [first = null]]) => [name, first])), ...given };
}
