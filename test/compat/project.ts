/** A user's project: the packed checkout, with the programs and the data of earlier releases. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { packageVersion } from '../../src/core/package.ts';
import { commandHosts } from '../cli/command-hosts.ts';
import { tarball } from '../package/packed.ts';

export const released = join(import.meta.dirname, 'released');

/** The rows of a table in `released`, without its comments. */
export const readTable = (name: string): readonly (readonly string[])[] =>
  readFileSync(join(released, name), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.split('\t'));

/** When a row of a table runs. The head of flags.tsv explains that column. */
export interface Conditions {
  readonly isQuick: boolean;
  readonly isExhaustive: boolean;
  readonly needs: readonly string[];
}

export function parseConditions(when: string): Conditions {
  const [kind, ...needs] = when.split('+');
  return { isQuick: kind === 'quick', isExhaustive: kind === 'exhaustive', needs };
}

// A user has neither this checkout's programs in PATH, nor what npm and Vitest set for their children.
const searchPath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((one) => one !== '' && !one.includes('node_modules'));
const variables = Object.entries(process.env).filter(
  ([name]) => !/^(npm_(package|lifecycle)|VITEST|NODE_(?!EXTRA_CA_CERTS)|FORCE_COLOR|INIT_CWD)/.test(name),
);

/** Whether this machine has a program, the platform `linux-x64`, or `postgresql-VERSION`, where an empty version is any. */
export function isAvailable(need: string): boolean {
  if (need === 'linux-x64') return need === `${process.platform}-${process.arch}`;
  // Debian keeps the server outside PATH, where Clew finds it too.
  if (need === 'postgres') return isAvailable('postgresql-');
  if (!need.startsWith('postgresql-')) return searchPath.some((folder) => existsSync(join(folder, need)));
  return ['postgres', ...globSync('/usr/lib/postgresql/*/bin/postgres')].some((server) => {
    const { status, stdout } = spawnSync(server, ['--version'], { encoding: 'utf8' });
    return status === 0 && stdout.includes(need.replace('postgresql-', '(PostgreSQL) '));
  });
}

interface RunOptions {
  readonly cwd?: string;
  readonly inputFile?: string;
  readonly timeout?: number;
}

const environmentOf = (project: string) => ({
  ...Object.fromEntries(variables),
  PATH: searchPath.join(delimiter),
  CI: '1',
  // Nothing here needs the machine's Docker engine, so none is found.
  DOCKER_HOST: `unix://${project}/none.sock`,
});

/** Starts a program in the project. No exit code rejects. */
export const run = (project: string, program: string, args: readonly string[], options: RunOptions = {}) =>
  execa(program, args, {
    cwd: options.cwd ?? project,
    env: environmentOf(project),
    extendEnv: false,
    stdin: options.inputFile === undefined ? 'ignore' : { file: join(project, options.inputFile) },
    timeout: options.timeout ?? 180_000,
    all: true,
    reject: false,
  });

export const runClew = (project: string, args: readonly string[], options?: RunOptions) =>
  run(project, join(project, 'node_modules/.bin/clew'), args, options);

let hosts: ReturnType<typeof commandHosts> | undefined;

/** The same, in a process of the installed package that may have run other commands. `isInterrupted`: Ctrl-C before its first run. */
export async function runClewInHost(project: string, words: readonly string[], isInterrupted = false) {
  hosts ??= commandHosts(join(project, 'node_modules/clew/src/cli/clew.mjs'), 600_000);
  const { code, stdout, stderr } = await hosts.run({ words, env: environmentOf(project), cwd: project, isInterrupted });
  return { exitCode: code, timedOut: false, stdout, all: `${stderr}\n${stdout}` };
}

export const endHosts = (): void => hosts?.endIdle();

export const runTsc = (project: string, folder: string) =>
  run(project, process.execPath, ['node_modules/typescript/bin/tsc', '-p', folder]);

export async function expectSuccess(command: ReturnType<typeof run>): Promise<void> {
  const { exitCode, all } = await command;
  expect(exitCode, all).toBe(0);
}

const dependencies = [
  'typescript@6',
  'vitest@5',
  'fast-check@4',
  '@types/node@24',
  'ioredis@6',
  'bullmq@6',
  'pg@8',
  '@electric-sql/pglite@0.6',
  'mongodb@7',
  'mingo@7',
  'mysql2@3',
  'node-sqlite3-wasm@0.8',
];

export async function createProject(project: string): Promise<void> {
  cpSync(tarball(), join(project, `clew-${packageVersion()}.tgz`));
  const allowScripts = { esbuild: true, 'msgpackr-extract': false };
  const manifest = { name: 'kept', version: '1.0.0', private: true, type: 'module', allowScripts };
  writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
  const install = ['install', '--prefer-offline', '--no-audit', `./clew-${packageVersion()}.tgz`, ...dependencies];
  await expectSuccess(run(project, 'npm', install, { timeout: 600_000 }));

  cpSync(join(released, 'programs'), project, { recursive: true });
  mkdirSync(join(project, 'data'));
  for (const archive of globSync('data/*.tar.gz', { cwd: released }))
    await execa('tar', ['-xzf', join(released, archive), '-C', join(project, 'data')]);
  // A run of Maelstrom names its node by an absolute path. These were made in /srv.
  for (const name of ['gossip/campaign.json', 'gossip/failures/consistency/schedule.json', 'echo/schedule.json']) {
    const file = join(project, 'data', name);
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"/srv/', `"${project}/`));
  }
}
