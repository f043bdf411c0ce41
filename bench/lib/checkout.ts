/** Loads modules from another checkout of Clew, which may be an earlier release. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Where 0.8.0 has the modules that have moved since. */
const earlierPaths: Readonly<Record<string, string>> = { 'src/sim/thread.ts': 'src/sim/os/isolation/thread.ts' };

/** `path` is that in this checkout. Up to 0.6.0, `src/runner` and `src/search/fuzz` had no folders for their stages. */
export function importFrom(checkout: string, path: string): Promise<unknown> {
  const earlier = earlierPaths[path] ?? path.replace(/^(src\/(?:runner|search\/fuzz))\/[^/]+\//, '$1/');
  return import(pathToFileURL(join(checkout, existsSync(join(checkout, path)) ? path : earlier)).href);
}
