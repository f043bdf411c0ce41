/** The steps of docs/guides/compose.md. */

import { globSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { main } from '../../cli/clew.ts';
import { saveBusybox } from '../../sim/containers/archives.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const cwd = temporaryFolder('compose-example');
const file = resolve(import.meta.dirname, '../../../examples/compose/compose.yml');

const clew = (words: readonly string[], DEDUPLICATE: string) =>
  execa(process.execPath, [main, ...words], { cwd, env: { CLEW_IMAGES: cwd, DEDUPLICATE }, reject: false, all: true });

it('a campaign finds the bug of the example, explain names it, and its replay passes after the fix', async () => {
  await saveBusybox(join(cwd, 'busybox.tar'));
  const found = await clew(['fuzz', file, '--fail-fast', '--jobs', '1', '--shrink-budget', '10'], 'no');
  expect(found.all).toMatch(/booked\s+twice/);
  const [schedule = ''] = globSync('store/*/campaign-*/**/schedule.json', { cwd });
  const explained = await clew(['explain', schedule, '--system', file, '--budget', '3s'], 'no');
  expect(explained.all).toContain('the test command tests fails');
  expect(explained.all).not.toContain('run tests, at');
  const fixed = await clew(['replay', schedule, '--system', file, '--no-variations'], 'yes');
  expect(fixed.all).toContain('other containers (service ledger)');
  expect(fixed.exitCode).toBe(0);
});
