/**
 * The simulated runs of docs/start/first-run.md end as the page says. The gate's job `readme` runs its first command.
 *
 * @module-tag long
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { exitCodes } from '../../src/core/errors.ts';
import { packageRoot } from '../../src/core/package.ts';
import { clew } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('first-run');
const page = readFileSync(join(packageRoot, 'docs/start/first-run.md'), 'utf8');
const [first, raft = '', causal = '', brokenCausal = '', ...others] =
  page.match(/(?<=^npm run test:jepsen -- ).*/gm) ?? [];

it('the page has only the tests that are run here, and that of the README', () => {
  expect([first, others]).toEqual(['raft', []]);
});

it.each([
  [raft, exitCodes.invalid, /^reason: not linearizable: process \d+ /m],
  [causal, exitCodes.valid, /^✓ VALID/m],
  [brokenCausal, exitCodes.invalid, /^reason: process \d+ read /m],
])('test %s', async (line, expectedCode, pattern) => {
  const { code, stdout } = await clew(['test', ...line.split(' '), '--seed', '1', '--store', store]);
  expect(stdout).toMatch(pattern);
  expect(code).toBe(expectedCode);
});

it("the README's first bug prints what the README shows", async () => {
  const readme = readFileSync(join(packageRoot, 'README.md'), 'utf8');
  const [, line = '', shown = ''] = /^npm run test:jepsen -- (.*)\n```\n\n```\n(✗[^`]*)/m.exec(readme) ?? [];
  const { code, stdout } = await clew(['test', ...line.split(' '), '--store', store]);
  expect(code).toBe(exitCodes.invalid);
  for (const part of shown.split(/…|\n/)) expect(stdout).toContain(part.trim());
});
