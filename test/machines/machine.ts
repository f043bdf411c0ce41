/** Other machines, as namespaces with the files of Debian's testing suite. They have no route to the outside. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { vi } from 'vitest';
import { checkout, debianRoot } from './debian.ts';

/** Runs a line of the shell. */
export type Shell = (line: string) => Promise<{ readonly code: number | undefined; readonly output: string }>;

export function shell([program = '', ...args]: readonly string[], env: Record<string, string>): Shell {
  return async (line) => {
    const options = {
      env: { NO_COLOR: '1', ...env },
      extendEnv: false,
      all: true,
      reject: false,
      stdin: 'ignore',
    } as const;
    const { exitCode, all } = await execa(program, [...args, 'bash', '-c', line], options);
    return { code: exitCode, output: all };
  };
}

export type Machine = Awaited<ReturnType<typeof bootMachine>>;

/** `engine` is a command that listens at /shared/engine.sock. */
export async function bootMachine(engine: string) {
  const scratch = mkdtempSync(join(tmpdir(), 'clew-machine-'));
  const shared = join(scratch, 'shared');
  mkdirSync(shared);
  await execa('chmod', ['777', shared]);
  const env = {
    PATH: '/usr/sbin:/usr/bin',
    DOCKER_HOST: 'unix:///shared/engine.sock',
    HOME: '/root',
  };
  const boot = [join(import.meta.dirname, 'boot.sh'), await debianRoot(), scratch, checkout, engine];
  const init = execa('unshare', ['--mount', '--net', '--pid', '--kill-child', ...boot], {
    env,
    extendEnv: false,
    all: true,
    reject: false,
  });
  const stop = async (): Promise<string> => {
    init.stdin.end();
    const { all } = await init;
    rmSync(scratch, { recursive: true, force: true });
    return all;
  };
  const run: Shell = (line) => {
    const pid = readFileSync(`/proc/${init.pid}/task/${init.pid}/children`, 'utf8').trim();
    return shell(['nsenter', '--target', pid, '--mount', '--net', '--pid'], env)(line);
  };
  const responds = () => run('docker version').then(({ code }) => code === 0);
  await vi.waitUntil(responds, { timeout: 120_000, interval: 1000 }).catch(async () => {
    throw new Error(`the engine did not start: ${await stop()}`);
  });
  return { run, shared, stop };
}
