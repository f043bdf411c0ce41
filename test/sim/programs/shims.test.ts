/** The manual has one table of all the simulator's shims for particular packages. */

import { readFileSync } from 'node:fs';
import { dirname, sep } from 'node:path';
import { expect, test } from 'vitest';
import { typeScriptLoaders } from '../../../src/core/typescript/registers.ts';
import { overlayFiles } from '../../../src/cluster/go/overlay.ts';
import { nodeSqlite, standIns } from '../../../src/sim/nodejs/addons/index.ts';
import { runners } from '../../../src/cluster/nodejs/command-lines.ts';

const page = readFileSync(new URL('../../../docs/reference/nodejs.md', import.meta.url), 'utf8');
const section = page.split(/^## /m).find((one) => one.startsWith('Shims for packages')) ?? '';
const firstColumn = section.match(/^\|[^|]*/gm)?.join('') ?? '';
const listed = firstColumn.match(/(?<=[ |]`)[^`]+/g) ?? [];

/** Import paths outside of Go's standard library begin with a domain. */
const goPackages = overlayFiles()
  .map((file) => dirname(file).replaceAll(sep, '/').split('/go/overlay/')[1] ?? '')
  .filter((path) => /^[^/]+\./.test(path))
  .map((path) => path.replace(/\/internal\/.*/, ''));

test.each([
  ['substitute of an addon', [...standIns, nodeSqlite].map(({ addon }) => addon)],
  ['loader of TypeScript', typeScriptLoaders],
  ['command that becomes node', runners],
  ['patched package of Go', goPackages],
])('the table of shims names every %s', (_kind, names) => {
  expect(names.length).toBeGreaterThan(0);
  expect(listed).toEqual(expect.arrayContaining([...names]));
});
