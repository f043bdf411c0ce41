/** Loads modules from another checkout of Clew, which may be an earlier release. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Where 0.8.0 has the modules that have moved since. */
const earlierPaths: Readonly<Record<string, string>> = { 'src/sim/thread.ts': 'src/sim/os/isolation/thread.ts' };

/** What 0.11.0 calls the exports and fields that benchmarks read. */
const earlierNames = { systemUnderTestOf: 'subjectOf', underTest: 'subject', requested: 'asked' };

/** Adds this checkout's names to a module or a result of another checkout. */
export function withCurrentNames<Value extends object>(value: Value): Value {
  const renamed = Object.entries(earlierNames).filter(([, earlier]) => earlier in value);
  return { ...Object.fromEntries(renamed.map(([name, earlier]) => [name, Reflect.get(value, earlier)])), ...value };
}

/** `path` is that in this checkout. Up to 0.6.0, `src/runner` and `src/search/fuzz` had no folders for their stages. */
export function importFrom(checkout: string, path: string): Promise<unknown> {
  const earlier = earlierPaths[path] ?? path.replace(/^(src\/(?:runner|search\/fuzz))\/[^/]+\//, '$1/');
  return import(pathToFileURL(join(checkout, existsSync(join(checkout, path)) ? path : earlier)).href).then(
    withCurrentNames,
  );
}
