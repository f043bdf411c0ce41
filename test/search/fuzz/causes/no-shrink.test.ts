/** What `--no-shrink` leaves out of the search for causes, and how the summary says so. */

// @module-tag long

import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readCampaign } from '../../../../src/store/campaign.ts';
import type { SeedResult } from '../../../../src/store/seed-results.ts';
import { clew } from '../../../cli/clew.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';

const folder = temporaryFolder('no-shrink');
const protocol = join(import.meta.dirname, 'protocol.ts');
const note = /with --no-shrink, Clew has not looked for the faults that this failure needs/i;
/** Most runs with a kill lose a write. */
const search = ['--workload', protocol, '--set', 'bugs=rare-syncs', '--faults', 'kill', '--seeds', '1..6'];

async function fuzz(...words: string[]) {
  const store = mkdtempSync(join(folder, 'store-'));
  const { code, stdout, stderr } = await clew(['fuzz', protocol, '--jobs', '1', '--store', store, ...words]);
  expect(code, stdout + stderr).toBe(1);
  const [, directory = ''] = /^ +report +(.*campaign-[^/]*)\/report\.html$/m.exec(stdout) ?? [];
  const results = readFileSync(join(directory, 'results.jsonl'), 'utf8').trimEnd().split('\n');
  return {
    stdout,
    directory,
    page: readFileSync(join(directory, 'report.html'), 'utf8'),
    classes: (await readCampaign(directory)).record.failures.map(({ failure }) => failure),
    probes: results.reduce((all, line) => all + ((JSON.parse(line) as SeedResult).probes ?? 0), 0),
  };
}

it('a campaign with --no-shrink makes no probe and says so, and a resume without it finds the cause', async () => {
  const first = await fuzz(...search, '--no-shrink');
  expect(first).toMatchObject({ probes: 0, classes: ['linearizable'] });
  expect(first.stdout).toMatch(note);
  expect(first.page).toMatch(note);

  const resumed = await fuzz('--resume', first.directory, '--shrink-budget', '1s');
  expect(resumed.classes).toContain('linearizable › stale read, needs kill');
  expect(resumed.stdout).not.toMatch(note);
  expect(resumed.page).not.toMatch(note);
});

it('a night probes also with --no-shrink, since it tells bugs apart by their causes', async () => {
  const night = await fuzz(...search, '--no-shrink', '--nights', join(folder, 'nights.json'), '--check-budget', '1s');
  expect(night.classes).toContain('linearizable › stale read, needs kill');
  expect(night.stdout).not.toMatch(note);
});
