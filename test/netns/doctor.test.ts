import { existsSync, globSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { DoctorJson } from '../../src/cli/doctor-system.ts';
import { attempt } from '../../src/core/errors.ts';
import { main } from '../cli/clew.ts';
import { definition, doctor, project } from '../runner/doctor/project.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const parent = temporaryFolder('doctor');
/** Apart from the projects, whose folder is private to each node. */
const shared = temporaryFolder('doctor-data');
const oneNode = { 'sizes: [3]': 'sizes: [1]' };

it('doctor finds data that is kept in the temporary folder', async () => {
  const folder = await project(parent, { ...oneNode, '--data=${node.directory}': `--data=${shared}/data` });
  const { problems } = await doctor(folder, 'netns');
  expect(problems.filter(({ status }) => status === 'failed')).toMatchObject([
    { name: 'wiped-disks', fix: { field: 'run' } },
  ]);
});

it('doctor removes its cluster after Ctrl-C, and reports no pass', async () => {
  const cwd = await project(parent, {
    ...oneNode,
    'read: (key) =>': "read: (key) => console.log('reading', node.directory) ??",
  });
  const words = [main, 'doctor', definition, '--cluster', 'netns', '--json', '--logs'];
  const command = execa(process.execPath, words, { cwd, reject: false });
  await new Promise((resolve) => command.stderr.on('data', (chunk: Buffer) => chunk.includes('reading') && resolve(0)));
  command.kill('SIGINT');
  const { stdout, stderr, exitCode } = await command;
  expect(JSON.parse(stdout) as DoctorJson).toMatchObject({ result: 'unknown', interrupted: true });
  expect(exitCode).toBe(255);
  const commands = globSync('/proc/[0-9]*/cmdline').map((file) => attempt(() => readFileSync(file, 'utf8'), ''));
  expect(commands.filter((line) => line.includes(cwd))).toEqual([]);
  expect(existsSync(/reading (\S+)/.exec(stderr)?.[1] ?? cwd)).toBe(false);
});
