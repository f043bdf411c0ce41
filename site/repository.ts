/** What the generator and the site read from the repository. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

export const read = (path: string): string => readFileSync(join(root, path), 'utf8');

export const manifest = JSON.parse(read('package.json')) as {
  readonly version: string;
  readonly description: string;
  readonly exports: Readonly<Record<string, string | { readonly 'clew-source': string }>>;
};

/** The anchor that GitHub gives a heading. The site uses it too, so that one link works in both places. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
