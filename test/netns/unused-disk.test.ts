/** Real processes can keep their data where no power cut reaches it. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { testStore } from '../verdicts/use/definitions.ts';

const folder = temporaryFolder('unused-disk');
/** Apart from the projects, whose folder is on each node's disk. */
const shared = temporaryFolder('unused-disk-data');
const unused =
  'disk n1: no file was written under node.directory after the start, so power cuts and disk faults reached no data';

it.for([
  ['the temporary folder', `run: () => storeWith(${JSON.stringify(join(shared, 'log'))})`, [unused]],
  ['its project', `run: () => storeWith(${JSON.stringify(join(folder, 'log'))})`, []],
  ['its directory', '', []],
] as const)('a server with its data in %s passes, with the right lines', async ([, fields, expected]) => {
  const { exitCode, lines } = await testStore(folder, fields, { cluster: 'netns', faults: ['power'], timeLimitS: 8 });
  expect([exitCode, lines.filter((line) => line.startsWith('disk'))]).toEqual([0, expected]);
});
