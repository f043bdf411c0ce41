/** Real processes can keep their data where no power cut reaches it. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { testStore } from '../verdicts/use/definitions.ts';

const folder = temporaryFolder('unused-disk');
const unused =
  'disk n1: no file was written under node.directory after the start, so power cuts and disk faults reached no data';

it.for([
  ['outside', `run: () => storeWith(${JSON.stringify(join(folder, 'log'))})`, [unused]],
  ['inside', '', []],
] as const)('a server with its data %s its directory passes, with the right lines', async ([, fields, expected]) => {
  const { exitCode, lines } = await testStore(folder, fields, { cluster: 'netns', faults: ['power'], timeLimitS: 8 });
  expect([exitCode, lines.filter((line) => line.startsWith('disk'))]).toEqual([0, expected]);
});
