/** Each way to get Clew, for a user who is only in the group `docker`. The gate runs the README's commands. */

import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { writeMountedConfig } from '../docker/mounted-config.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { checkout } from './debian.ts';
import { composeTest, importShellImage, plantedBug, shellImage, validRaft } from './verdicts.ts';

const folder = temporaryFolder('new-user');

async function asNewUser(...lines: string[]): Promise<string> {
  const options = { all: true, reject: false, env: { CLEW_TEST_REPORT: '' } } as const;
  return (await execa(join(checkout, '.ci/new-user'), [lines.join('\n')], options)).all;
}

beforeAll(async () => {
  // The new user reads the compose project in it.
  chmodSync(folder, 0o755);
  await execa('bash', ['-c', importShellImage]);
  return () => execa('docker', ['rmi', shellImage]);
});

const inNewProject = 'mkdir ../project && cd ../project && npm init --yes';

it.each([
  ['a clone', 'npm ci'],
  ['the packed file', `npm ci && npm pack && ${inNewProject} && npm install --save-dev ../clew/clew-*.tgz`],
  ['the git URL', `${inNewProject} && npm install --save-dev "git+file://$HOME/clew"`],
])('with %s, the smoke test passes on Docker', async (_, install) => {
  const tests = [validRaft, plantedBug, composeTest(writeMountedConfig(folder, shellImage, 'careless'))];
  const commands = [install, ...tests.map((words) => `npx --no clew ${words}`)];
  const output = await asNewUser(...commands.map((command) => `${command}; echo "exit code $?"`));
  expect(output).toMatch(/ VALID +raft, register, docker/);
  expect(output).toMatch(/ INVALID +raft \(mutant stale-read\), register, docker/);
  expect(output.match(/(?<=^exit code )\d+/gm), output).toEqual(['0', '0', '1', '1']);
});
