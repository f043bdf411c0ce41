/** Creates MariaDB's data directory once on this machine. Simulated runs start from it, since creating it takes seconds. */

import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findTool, toolEnvironment } from '../../../cluster/tools.ts';
import { userCache } from '../../../core/cache-folders.ts';
import { messageOf, RunError } from '../../../core/errors.ts';

export const program = 'mariadbd';
const madeWithinMs = 300_000;

/** The default sizes take seconds to create. A server that starts empties its `tmpdir`, so it can't be /tmp. */
export const baseOptions = (data: string, temporary: string): readonly string[] => [
  ...['--no-defaults', `--datadir=${data}`, `--tmpdir=${temporary}`],
  ...['--innodb-log-file-size=8M', '--innodb-buffer-pool-size=32M'],
];

export const installCommand = (data: string, temporary: string): readonly string[] => [
  ...['mariadb-install-db', ...baseOptions(data, temporary), '--skip-test-db'],
];

/** Each build of the server has its own. */
export function templateFolder(): string {
  const path = findTool(program);
  const { size = 0, mtimeMs = 0 } = path === null ? {} : statSync(path);
  const key = JSON.stringify([path, size, mtimeMs, installCommand('', '')]);
  return join(userCache(), `mariadb-${hash('sha256', key).slice(0, 12)}`);
}

export async function prepareTemplate(): Promise<void> {
  const folder = templateFolder();
  if (existsSync(folder)) return;
  const draft = mkdtempSync(join(dirname(folder), 'new-'));
  const [command = '', ...args] = installCommand(join(draft, 'data'), draft);
  try {
    const user = process.getuid?.() === 0 ? ['--user=root'] : [];
    await promisify(execFile)(command, [...args, ...user], { env: toolEnvironment(), timeout: madeWithinMs });
    renameSync(join(draft, 'data'), folder);
  } catch (thrown) {
    // Another process may have created the same one: the first to finish wins.
    if (!existsSync(folder))
      throw new RunError(`can't create a database with ${command}: ${messageOf(thrown).trim().slice(-1000)}`);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
