/** Checks out and builds an earlier commit in a temporary folder. Nothing is written into the user's repository. */

import { constants, existsSync, realpathSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { execa } from 'execa';
import { shorten } from '../../../reports/format/values.ts';
import { temporaryFolder } from '../../runner/pack/unpack.ts';
import { managerOf } from '../init-workflow.ts';
import { git, gitList } from './git.ts';

/** The user's build command, or the install of the packages, has failed. */
export class BuildError extends Error {
  override readonly name = 'BuildError';
}

const buildTimeoutMs = 30 * 60_000;

/** In a hook of git, these variables would direct each command to the user's repository. */
const env = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };

export interface Checkout {
  readonly root: string;
  /** Corresponds to the working directory. */
  readonly cwd: string;
}

/** The checkout is removed when this process ends. Rejects with a BuildError if a command of the project fails. */
export async function buildCommit(
  repository: string,
  hash: string,
  build: string | undefined,
  signal: AbortSignal,
): Promise<Checkout> {
  const root = join(temporaryFolder(), basename(repository));
  const folder = relative(repository, realpathSync('.'));
  const cwd = join(root, folder);
  await checkOut(repository, hash, root, signal);
  if (!existsSync(cwd)) throw new Error(`the earlier commit has no folder ${folder}`);
  const run = async (command: string, where: string): Promise<void> => {
    const { failed, timedOut, all } = await execa(command, {
      shell: true,
      cwd: where,
      env: { ...env, ...('GITHUB_WORKSPACE' in process.env && { GITHUB_WORKSPACE: root }) },
      stdin: 'ignore',
      all: true,
      reject: false,
      timeout: buildTimeoutMs,
      cancelSignal: signal,
      killDescendants: true,
    });
    const output = shorten(all.trim().split('\n').slice(-3).join(' | '), 200);
    if (failed) throw new BuildError(`"${command}" ${timedOut ? 'timed out' : 'failed'}${output && `: ${output}`}`);
  };

  const untracked = await gitList('-C', repository, 'ls-files', '-z', '--others', '--directory');
  const installed = untracked.filter((path) => basename(path) === 'node_modules').map(dirname);
  for (const parent of installed.sort((a, b) => a.length - b.length)) {
    const target = join(root, parent, 'node_modules');
    if (!existsSync(dirname(target)) || existsSync(target)) continue;
    const { lockfiles, install } = managerOf(dirname(target));
    const locks = lockfiles.map((name) => join(parent, name)).filter((path) => existsSync(join(root, path)));
    // An update of a package may be what has brought the bug.
    if (locks.length > 0 && (await git('-C', repository, 'diff', '--quiet', hash, '--', ...locks)) === null)
      await run(install, dirname(target));
    else {
      // Through a link, the build could change the user's packages, and workspaces would resolve to tonight's code.
      const options = { recursive: true, verbatimSymlinks: true, mode: constants.COPYFILE_FICLONE };
      await cp(realpathSync(join(repository, parent, 'node_modules')), target, options);
    }
  }
  if (build !== undefined) await run(build, cwd);
  return { root, cwd };
}

/** A clone that shares its objects. `git worktree` would leave an entry in the repository if this process were killed. */
async function checkOut(repository: string, hash: string, target: string, signal: AbortSignal): Promise<void> {
  const run = execa({ env, stdin: 'ignore', cancelSignal: signal });
  await run('git', ['clone', '--quiet', '--shared', '--no-checkout', '--', repository, target]);
  await run('git', ['-C', target, 'checkout', '--quiet', '--detach', hash]);
  for (const entry of await gitList('-C', repository, 'ls-tree', '-r', '-d', '-z', hash)) {
    const [, commit, submodule = ''] = /^160000 commit (\w+)\t(.*)$/s.exec(entry) ?? [];
    if (commit !== undefined && existsSync(join(repository, submodule, '.git')))
      await checkOut(join(repository, submodule), commit, join(target, submodule), signal);
  }
}
