/**
 * What campaigns, nights and `--require-checks` make of checks that did not run.
 * @module-tag long
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CampaignRecord } from '../../../src/store/campaign.ts';
import { checkedInNoRun } from '../../../src/store/check-totals.ts';
import { clew } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { writeStore } from './definitions.ts';

const folder = temporaryFolder('required-checks');
const withErase = 'client: (node) => ({ ...registerClient(node), erase() {} })';
const common = ['--faults', 'none', '--store', folder];
const short = '--cluster sim --seed 1 --time-limit 1'.split(' ');
const options = { test: short, 'test-all': short, fuzz: '--seeds 1..2 --jobs 1 --trials none'.split(' ') };
type Command = keyof typeof options;

const run = (command: Command, system: string, ...more: string[]) =>
  clew([command, system, ...common, ...options[command], ...more]);

it.each(Object.keys(options) as Command[])(
  '%s lists an unused method, and fails on it only on request',
  async (command) => {
    const unusedErase = writeStore(folder, withErase);
    const plain = await run(command, unusedErase);
    expect(plain.stdout).toContain('method erase: in the client, but never called');
    expect(plain.code).toBe(0);
    const config = join(folder, 'strict.config.mjs');
    writeFileSync(config, `export default { requireChecks: ['method', 'operation'] };`);
    expect((await run(command, unusedErase, '--config', config)).code).toBe(2);
    expect((await run(command, unusedErase, '--require-checks', 'method,-method:erase')).code).toBe(0);
    expect((await run(command, unusedErase, '--require-checks', 'method:raed')).code).toBe(2);
  },
);

it('a test without a required check says which, and its command repeats the option', async () => {
  const { stdout } = await run('test', writeStore(folder, withErase), '--require-checks', 'all');
  expect(stdout).toContain('reason: the method "erase" was not checked: in the client, but never called');
  expect(stdout).toMatch(/again .* --require-checks all/);
});

it('a campaign lists only what none of its runs has used, and tries the checkers of each workload in its first runs', async () => {
  const lenient = `cell({ name: 'lenient', model: { init: null, step: stepWith(null) } })`;
  const fields = `workloads: ['register', cell(), ${lenient}], ${withErase}`;
  const more = '--seeds 1..12 --jobs 1 --trials none --json'.split(' ');
  const { code, stdout } = await clew(['fuzz', writeStore(folder, fields), ...common, ...more]);
  const { checks = [] } = JSON.parse(stdout) as CampaignRecord;
  const optional = ['method', 'operation', 'workload'];
  const unused = checkedInNoRun(checks).filter(({ kind, name }) => optional.includes(kind) || name.includes('altered'));
  expect([code, unused.map(({ name }) => name)]).toEqual([2, ['linearizable (altered results, lenient)', 'erase']]);
  expect(checks.find(({ name }) => name === 'linearizable (altered results, cell)')?.passed).toBeOneOf([1, 2, 3]);
});

it.each(['test', 'fuzz'] as const)('a night of %s shows a line that the night before did not have', async (command) => {
  const night = async (fields: string) => {
    const system = writeStore(folder, `name: 'nightly', ${fields}`);
    const { stdout, code } = await run(command, system, '--nights', join(folder, `${command}-nights.json`));
    expect(code).toBe(0);
    return stdout.split('\n').filter((line) => line.includes('newly not checked: method'));
  };
  expect(await night('')).toEqual([]);
  expect(await night(withErase)).toEqual(['! newly not checked: method erase: in the client, but never called']);
  expect(await night(withErase)).toEqual([]);
});
