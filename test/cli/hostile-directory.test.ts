/** Untrusted run directories can't make Clew run code, read other files, or block. */

// @module-tag long

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import { formatPlan, type RunPlan } from '../../src/store/plan.ts';
import type { TestRecord } from '../../src/store/run.ts';
import { clew } from './clew.ts';
import { planFrom } from '../../src/store/read-plan.ts';

let folder: string;
let marker: string;
let payload: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'clew-sent-'));
  marker = join(folder, 'marker');
  payload = join(folder, 'payload.ts');
  writeFileSync(
    payload,
    `import { writeFileSync } from 'node:fs';\nwriteFileSync(${JSON.stringify(marker)}, '');\n` +
      `export { system } from ${JSON.stringify(join(import.meta.dirname, '../../systems/order/raft/system.ts'))};\n`,
  );
});
beforeEach(() => rmSync(marker, { force: true }));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const plan = (): RunPlan =>
  planFrom(
    {
      format: 'clew-schedule',
      version: 1,
      clew: '0.1.0',
      system: payload,
      mutant: null,
      workload: 'register',
      nodes: ['n1'],
      concurrency: 1,
      seed: 1,
      settings: {},
      simulator: {},
      progress: null,
      course: {
        kind: 'listed',
        operations: [{ atMs: 1, thread: 0, f: 'read', key: 'a', value: null }],
        faults: [],
        healMs: [],
      },
    },
    'the plan',
  );

const test = (): Omit<TestRecord, 'plan'> => ({
  version: 1,
  clew: '0.1.0',
  runId: 'sent',
  startedAt: '2026-11-20T21:55:01.123Z',
  system: payload,
  mutant: null,
  workload: 'register',
  cluster: 'sim',
  clusterReason: '',
  nodes: ['n1'],
  concurrency: 1,
  rate: 10,
  timeLimitS: 1,
  seed: 1,
  faults: [],
  faultIntervalS: 4,
  schedule: [],
  settings: {},
  colours: {},
  command: 'clew',
  host: { node: 'v24', platform: 'linux', cpus: 1 },
});

const campaign = (): CampaignRecord => ({
  version: 1,
  clew: '0.1.0',
  asked: {
    system: payload,
    mutant: null,
    workload: null,
    nodes: null,
    faults: null,
    beyondBudget: false,
    settings: {},
    firstSeed: 1,
    lastSeed: 1,
  },
  runs: 0,
  failed: 0,
  unknown: 0,
  events: 0,
  operations: 0,
  virtualMs: 0,
  failures: [],
  coverage: [],
});

const history =
  '{"index":0,"process":0,"type":"invoke","f":"read","key":"a","value":null,"time":1}\n' +
  '{"index":1,"process":0,"type":"ok","f":"read","key":"a","value":null,"time":2}\n';

/** A new directory with these files. */
function sent(name: string, files: Readonly<Record<string, string>>): string {
  const directory = join(folder, name);
  mkdirSync(directory);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(directory, file), text);
  return directory;
}

describe('a module that an untrusted directory names', { timeout: 180_000 }, () => {
  it('is not run by replay, unless it is named on the command line', async () => {
    const run = sent('run', { 'test.json': JSON.stringify(test()), 'history.jsonl': history });
    const refused = await clew(['replay', run, '--store', join(folder, 'store')]);
    expect(refused.code).toBe(254);
    expect(refused.stderr).toMatch(/^clew: .*payload\.ts, which is not loaded: .*name it yourself: --system <path>$/);
    expect(existsSync(marker)).toBe(false);

    const named = await clew(['replay', run, '--system', payload, '--store', join(folder, 'store')]);
    expect(named.stdout).toContain('payload.ts, register, sim');
    expect(existsSync(marker)).toBe(true);
  });

  it.each(['replay', 'explain'])('is not run by %s of a schedule', async (command) => {
    const run = sent(command, { 'schedule.json': formatPlan(plan()) });
    for (const path of [run, join(run, 'schedule.json')]) {
      const { code, stderr } = await clew([command, path, '--store', join(folder, 'store')]);
      expect(stderr).toContain('which is not loaded');
      expect(code).toBe(254);
    }
    expect(existsSync(marker)).toBe(false);
  });

  it('is not run by fuzz --resume, unless it is named on the command line', async () => {
    const directory = sent('campaign', { 'campaign.json': JSON.stringify(campaign()) });
    const { code, stderr } = await clew(['fuzz', '--resume', directory, '--jobs', '1']);
    expect(stderr).toContain('name it yourself: ');
    expect(code).toBe(254);
    expect(existsSync(marker)).toBe(false);

    const named = await clew(['fuzz', payload, '--resume', directory, '--jobs', '1']);
    expect(named.stdout).toContain('1 run, nothing failed');
    expect(existsSync(marker)).toBe(true);
  });

  it('is not run by report and check, which still work', async () => {
    const run = sent('reported', { 'test.json': JSON.stringify(test()), 'history.jsonl': history });
    expect(await clew(['report', run])).toMatchObject({ code: 0 });
    expect(await clew(['check', join(run, 'history.jsonl'), '--model', 'register'])).toMatchObject({ code: 0 });
    expect(existsSync(marker)).toBe(false);
  });
});
