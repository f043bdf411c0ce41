/** The commands of docs/start/first-cluster.md and first-fix.md, on the definition as printed. They need `etcd`, and the cluster `netns`. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { exitCodes } from '../../src/core/errors.ts';
import { packageRoot } from '../../src/core/package.ts';
import { main } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const page = readFileSync(join(packageRoot, 'docs/start/first-cluster.md'), 'utf8');
const commands = page.match(/(?<=^npx clew )\w.*/gm) ?? [];
const [doctor = '', correct = '', broken = '', simulated = ''] = commands;
const project = temporaryFolder('first-cluster');

/** The signal ends the command if its test times out. */
const clew = (line: string, cancelSignal: AbortSignal) =>
  execa(process.execPath, [main, ...line.split(' ')], { cwd: project, reject: false, cancelSignal });

beforeAll(() => {
  writeFileSync(join(project, 'package.json'), '{ "type": "commonjs" }');
  writeFileSync(join(project, 'etcd.ts'), /```ts\n([^]*?)```/.exec(page)?.[1] ?? '');
});

it('the page has only the commands that these tests run', () => {
  expect(commands.map((line) => line.split(' ')[0])).toEqual(['doctor', 'test', 'test', 'fuzz']);
});

it('doctor finds the cluster netns', async ({ signal }) => {
  expect((await clew(doctor, signal)).stdout).toMatch(/^netns +yes/m);
});

it('etcd is valid, with every claim checked', async ({ signal }) => {
  const { exitCode, stdout } = await clew(correct, signal);
  expect(exitCode, stdout).toBe(exitCodes.valid);
  expect(stdout).toContain('✓ VALID  ./etcd.ts, register, netns');
  expect(stdout).toMatch(/^covered: change of leader/m);
  for (const claim of ['replicas-agree', 'majority-progress', 'monotonic-terms'])
    expect(stdout).toContain(`✓ ${claim}`);
});

it('the definition works with the additions of docs/start/your-server.md', async ({ signal }) => {
  const sections = readFileSync(join(packageRoot, 'docs/start/your-server.md'), 'utf8').split(/^## /m);
  const section = sections.find((one) => one.startsWith('Reach the rare code')) ?? '';
  const fields = section.match(/(?<=```ts\n)[^]*?(?=```)/g) ?? [];
  const flag = /--snapshot-count [^`]+/.exec(section)?.[0] ?? '';
  const definition = readFileSync(join(project, 'etcd.ts'), 'utf8')
    .replace('  run:', `${fields.join('')}  run:`)
    .replace('etcd --name', `etcd ${flag} --name`);
  writeFileSync(join(project, 'extended.ts'), definition);
  const line = 'test ./extended.ts --faults compact --set snapshotCount=10 --time-limit 10 --logs';
  const { exitCode, stdout, stderr } = await clew(line, signal);
  expect(exitCode, stdout).toBe(exitCodes.valid);
  expect(stdout + stderr).toContain('saved snapshot');
});

it('local reads are not linearizable', async ({ signal }) => {
  const { exitCode, stdout } = await clew(broken, signal);
  expect(exitCode, stdout).toBe(exitCodes.invalid);
  expect(stdout).toMatch(/^reason: not linearizable: process \d+ read /m);
});

/** The output with which first-fix.md begins. */
let replayed = '';

it(
  'the simulator finds the stale read, and the printed command repeats it',
  { timeout: 1_800_000 },
  async ({ signal }) => {
    const campaign = await clew(simulated, signal);
    expect(campaign.exitCode, campaign.stdout).toBe(exitCodes.invalid);
    const [, reason = 'no reason'] = /^ +reason +(not linearizable: .*)/m.exec(campaign.stdout) ?? [];
    const [, again = ''] = /^ +again .* (replay .*)/m.exec(campaign.stdout) ?? [];
    expect(again, campaign.stdout).not.toBe('');
    const replay = await clew(again, signal);
    expect(replay.exitCode, replay.stdout).toBe(exitCodes.invalid);
    expect(replay.stdout).toContain(reason);
    replayed = replay.stdout;
  },
);

it('the steps of first-fix.md lead from that failure to a checked fix', { timeout: 1_800_000 }, async ({ signal }) => {
  const next = readFileSync(join(packageRoot, 'docs/start/first-fix.md'), 'utf8');
  const [keep = '', replay = '', ...others] = next.match(/(?<=^npx clew )\w.*/gm) ?? [];
  expect(others).toEqual([]);
  const report = readFileSync(join(project, 'store/latest/report.html'), 'utf8');
  for (const heading of ['What went wrong', 'What led to it']) expect(report).toContain(heading);

  const [, debug = ''] = /^ +debug .* (debug .*)/m.exec(replayed) ?? [];
  const stacks = await clew(`${debug} --stacks`, signal);
  expect(stacks.stdout, stacks.stderr).toContain('etcdserver');

  const kept = await clew(keep, signal);
  expect(kept.stdout, kept.stderr).toMatch(/^wrote .*clew-regressions/m);
  const [, before = '', after = ''] = /```diff\n-(.*)\n\+(.*)/.exec(next) ?? [];
  writeFileSync(join(project, 'etcd.ts'), readFileSync(join(project, 'etcd.ts'), 'utf8').replace(before, after));
  const fixed = await clew(replay, signal);
  expect(fixed.exitCode, fixed.stdout).toBe(exitCodes.valid);
  expect(fixed.stdout).toContain('is gone');
});
