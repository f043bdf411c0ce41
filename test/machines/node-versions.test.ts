/** The gate runs the README's commands on Node 20. These need its Docker engine too. */

import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { writeMountedConfig } from '../docker/mounted-config.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { checkout } from './debian.ts';
import { composeTest, importShellImage, plantedBug, shellImage, validRaft } from './verdicts.ts';

const folder = temporaryFolder('versions');

async function asNewUser(node: number, ...lines: string[]): Promise<string> {
  const options = { all: true, reject: false, env: { CLEW_TEST_REPORT: '' } } as const;
  return (await execa(join(checkout, '.ci/new-user'), [String(node), lines.join('\n')], options)).all;
}

beforeAll(async () => {
  // The new user reads the compose project in it.
  chmodSync(folder, 0o755);
  await execa('bash', ['-c', importShellImage]);
  return () => execa('docker', ['rmi', shellImage]);
});

it.each([22, 24])('a clone works with Node %i and its own npm', async (node) => {
  const tests = [validRaft, plantedBug, composeTest(writeMountedConfig(folder, shellImage, 'careless'))];
  const commands = ['npm ci', 'npm test -- test/core', ...tests.map((words) => `npx --no clew ${words}`)];
  const output = await asNewUser(node, ...commands.map((command) => `${command}; echo "exit code $?"`));
  expect(output).toContain(`Node v${node}.`);
  expect(output).toMatch(/ VALID +raft, register, docker/);
  expect(output.match(/(?<=^exit code )\d+/gm), output).toEqual(['0', '0', '0', '1', '1']);
});

it('the git URL installs with npm 10', async () => {
  const output = await asNewUser(
    20,
    'set -e; mkdir ../project; cd ../project; npm init --yes',
    'npm install --save-dev "git+file://$HOME/clew"',
    `npx --no clew ${validRaft}`,
  );
  expect(output).toMatch(/npm 10\.[^]* VALID +raft, register, docker/);
});
