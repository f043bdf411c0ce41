/** A disk cache for results that depend only on source files. Computing them takes longer than a whole run. */

import { hash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageCache } from './cache-folders.ts';
import { attempt } from './errors.ts';
import { replaceFileSync } from './replace-file.ts';

/** Undefined until first use; null if there is no usable cache folder. */
let folder: string | null | undefined;
function sourcesFolder(): string | null {
  const cache = packageCache();
  if (cache === null) return null;
  const own = join(cache, 'sources');
  return attempt<string | null>(() => {
    mkdirSync(own, { recursive: true });
    return own;
  }, null);
}

/** Returns `make()`, or its earlier result for the same `maker` and `source`. The result has to be plain data. */
export function kept<Value>(maker: string, source: string, make: () => Value): Value {
  if (folder === undefined) folder = sourcesFolder();
  if (folder === null) return make();
  const path = join(folder, `${hash('sha256', `${maker}\n${source}`).slice(0, 32)}.json`);
  const text = attempt<string | null>(() => readFileSync(path, 'utf8'), null);
  const known =
    text === null
      ? null
      : attempt<{ readonly value: Value } | null>(() => JSON.parse(text) as { readonly value: Value }, null);
  if (known !== null) return known.value;
  const value = make();
  attempt(() => replaceFileSync(path, JSON.stringify({ value })), undefined);
  return value;
}
