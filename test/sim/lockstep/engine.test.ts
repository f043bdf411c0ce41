/** Which PostgreSQL engine a simulated run uses. */

import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { postgres } from '../../../src/sim/servers/postgres.ts';
import { installed, serverIn } from '../../../src/sim/servers/postgres/installed.ts';
import { libraryFile, preloadVariables, whyNoLibrary } from '../../../src/sim/lockstep/library.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const { simulated } = postgres();
const folder = temporaryFolder('engine');

it('the engine is the installed PostgreSQL if there is one, and the plan records its version', () => {
  const [first] = installed().found;
  expect(simulated?.chosen?.({})).toEqual(first === undefined ? {} : { postgres: `postgresql-${first.version}` });
  expect(simulated?.chosen?.({ postgres: 'pglite' })).toEqual({});
});

it('the engine is PGlite for plans that name none, with a note on its limits', () => {
  expect(simulated?.lacks?.({})).toContain('one transaction at a time');
  expect(simulated?.lacks?.({ postgres: 'pglite' })).toContain('because the setting postgres is pglite');
  expect(simulated?.lacks?.({ postgres: 'postgresql-15.18' })).toBeNull();
});

it('PGlite gives a verdict only to a user who has chosen it', () => {
  expect(simulated?.doubt?.({})).toMatchObject({ name: 'concurrent-transactions' });
  expect(['pglite', 'postgresql-15.18'].map((one) => simulated?.doubt?.({ postgres: one }))).toEqual([null, null]);
});

it('an engine is rejected if it is not installed, or was parsed as a number', async () => {
  await expect(simulated?.load?.({ postgres: 'postgresql-9.0' })).rejects.toThrow('the run needs PostgreSQL 9.0, and ');
  await expect(simulated?.load?.({ postgres: 15.18 })).rejects.toThrow('the setting postgres must be pglite');
});

it.runIf(whyNoLibrary() === null)('the library loads from a folder with a space', () => {
  const copy = join(folder, 'with space/lockstep.so');
  cpSync(libraryFile(), copy);
  const env = { ...preloadVariables(copy), CLEW_LOCKSTEP: 'probe' };
  expect(execFileSync('/bin/true', { env, encoding: 'utf8' })).toBe('lockstep\n');
});

it('a server that does not start is rejected with its own error', { tags: ['posix'] }, () => {
  writeFileSync(join(folder, 'postgres'), '#!/bin/sh\necho libicu is missing >&2; exit 127', { mode: 0o755 });
  expect(serverIn(folder)).toBe(`${folder}/postgres does not start (libicu is missing)`);
});
