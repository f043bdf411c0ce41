/**
 * Each function of a definition gets the settings with which its servers run.
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { testStore } from './definitions.ts';

const folder = temporaryFolder('default-settings');

/** The source of a function that throws unless its last argument has the variation's first value. */
const demanding = (result: string): string =>
  `(...all) => { if (all.at(-1).size !== 3) throw new Error('it got no first value'); return ${result}; }`;

it.each([
  ['consistency', `consistency: ${demanding("'linearizable'")}`],
  ['availability', `availability: ${demanding('0.5')}`],
  ['firstNode', `firstNode: ${demanding('1')}`],
  ["a role's count", `roles: { store: { count: ${demanding('1')} } }`],
])('%s gets the first value of a variation', async (_name, fields) => {
  const { valid, reason } = await testStore(folder, `variations: { size: [3, 1] }, ${fields}`);
  expect([valid, reason ?? null]).toEqual([true, null]);
});
