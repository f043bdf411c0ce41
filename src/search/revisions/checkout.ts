/** Checks out and builds an earlier commit in a temporary folder. Nothing is written into the user's repository. */

import { constants, existsSync, realpathSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { execa } from 'execa';
import { shorten } from '../../../reports/format/values.ts';
import { temporaryFolder } from '../../runner/pack/unpack.ts';
import { managerOf } from '../../core/package-managers.ts';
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

/** Returns the output. `objects` replaces the repository's folder of objects. */
type Git = (
  folder: string,
  args: readonly string[],
  options?: { readonly input?: string; readonly objects?: string },
) => Promise<string>;

/** A clone that shares its objects. `git worktree` would leave an entry in the repository if this process were killed. */
export async function checkOut(repository: string, hash: string, target: string, signal: AbortSignal): Promise<void> {
  const run: Git = async (folder, args, { input = '', objects } = {}) => {
    const options = { env: { ...env, GIT_OBJECT_DIRECTORY: objects }, input, cancelSignal: signal };
    return (await execa('git', ['-C', folder, ...args], options)).stdout;
  };
  const settings = await run(repository, ['config', '--list', '--name-only']);
  if (/^(?:remote\..*\.promisor|extensions\.partialclone)$/m.test(settings))
    await clonePartial(run, repository, hash, target);
  else await run('.', ['clone', '--quiet', '--shared', '--no-checkout', '--', repository, target]);
  await run(target, ['checkout', '--quiet', '--detach', hash]);
  // Git may exit with 0 although it could not read a file.
  const [missing = ''] = (await run(target, ['ls-files', '-z', '--deleted'])).split('\0');
  if (missing !== '') throw new Error(`the repository lacks the earlier commit's ${missing}`);
  for (const entry of (await run(target, ['ls-tree', '-r', '-d', '-z', hash])).split('\0')) {
    const [, commit, submodule = ''] = /^160000 commit (\w+)\t(.*)$/s.exec(entry) ?? [];
    if (commit !== undefined && existsSync(join(repository, submodule, '.git')))
      await checkOut(join(repository, submodule), commit, join(target, submodule), signal);
  }
}

/** Fetches the files of the commit that a partial clone lacks. `git clone` does not, and fails if that clone is also shallow. */
async function clonePartial(run: Git, repository: string, hash: string, target: string): Promise<void> {
  const pathOf = async (name: string) => resolve(repository, await run(repository, ['rev-parse', '--git-path', name]));
  const format = await run(repository, ['rev-parse', '--show-object-format']);
  await run('.', ['init', '--quiet', `--object-format=${format}`, '--', target]);
  const objects = join(target, '.git/objects');
  await writeFile(join(objects, 'info/alternates'), `${await pathOf('objects')}\n`);
  const shallow = await pathOf('shallow');
  if (existsSync(shallow)) await cp(shallow, join(target, '.git/shallow'));
  // A build may call `git describe`.
  const tags = await run(repository, ['for-each-ref', '--format=create %(refname) %(objectname)', 'refs/tags']);
  if (tags !== '') await run(target, ['update-ref', '--stdin'], { input: `${tags}\n` });
  // A diff fetches all files at once. It runs in the user's repository, which has the settings of the remote.
  const emptyTree = await run(target, ['hash-object', '-t', 'tree', '--stdin']);
  const noMaintenance = ['-c', 'maintenance.auto=false', '-c', 'gc.auto=0'];
  await run(repository, [...noMaintenance, 'diff-tree', '-r', '--shortstat', emptyTree, hash], { objects });
}
