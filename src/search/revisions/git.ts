/** What nights need to know about the history of the checkout. It only reads. */

import { execa } from 'execa';
import { quote } from '../../core/shell.ts';
import type { Commit, CommitRange, Night, Revision } from '../../store/nights.ts';

const commitsMax = 20;
const subjectMax = 100;
/** Far more than a project makes within the nights of one file. */
const ancestorsMax = 200_000;

/** Runs in the working directory. Null if git fails or is not installed. */
export async function git(...args: readonly string[]): Promise<string | null> {
  const { failed, stdout } = await execa('git', ['--no-optional-locks', ...args], {
    reject: false,
    stdin: 'ignore',
    cleanup: false,
  });
  return failed ? null : stdout;
}

/** For a command with `-z`. */
export const gitList = async (...args: readonly string[]): Promise<readonly string[]> =>
  ((await git(...args)) ?? '').split('\0').filter((entry) => entry !== '');

export async function commitsOf(range: string, max: number): Promise<readonly Commit[]> {
  const log = await gitList('log', '--no-show-signature', '-z', `--max-count=${max}`, '--format=%H %s', range, '--');
  return log.flatMap((entry) => {
    const [, hash, subject = ''] = /^([0-9a-f]+) (.*)$/s.exec(entry) ?? [];
    return hash === undefined ? [] : [{ hash, subject: subject.slice(0, subjectMax).toWellFormed() }];
  });
}

export interface GitHistory {
  /** The full hashes of HEAD and its ancestors. A nights file is untrusted, so no other commit is built. */
  readonly ancestors: ReadonlySet<string>;
  readonly isShallow: boolean;
  /** The top of the checkout; null without git. */
  readonly root: string | null;
  /** The working directory from there, such as `packages/db/`. */
  readonly prefix: string;
}

export async function readHistory(): Promise<GitHistory> {
  const facts = await git('rev-parse', '--is-shallow-repository', '--show-toplevel', '--show-prefix');
  const [shallow, root = null, prefix = ''] = facts?.split('\n') ?? [];
  const hashes = await git('rev-list', `--max-count=${ancestorsMax}`, 'HEAD', '--');
  return { ancestors: new Set(hashes?.split('\n')), isShallow: shallow === 'true', root, prefix };
}

/** The commits since the latest night that the history still has. Undefined if there are none. */
export async function commitsSince(
  nights: readonly Night[],
  now: Revision,
  { ancestors }: GitHistory,
): Promise<CommitRange | undefined> {
  const before = nights.findLast(({ commit }) => ancestors.has(commit?.hash ?? '')) ?? nights.at(-1);
  const [good, bad] = [before?.commit?.hash, now.commit?.hash];
  if (good === undefined || bad === undefined || good === bad) return undefined;
  if (!ancestors.has(good)) return { good, bad, count: null, commits: [] };
  const range = `${good}..${bad}`;
  return {
    good,
    bad,
    count: Number(await git('rev-list', '--count', range, '--')),
    commits: await commitsOf(range, commitsMax),
  };
}

/** How many of the last nights have tested commits that descend from this one. */
export async function countLaterNights(nights: readonly Night[], { commit }: Revision): Promise<number> {
  if (commit === null) return 0;
  for (const [count, night] of nights.toReversed().entries()) {
    const hash = night.commit?.hash ?? commit.hash;
    if (hash === commit.hash || (await git('merge-base', '--is-ancestor', commit.hash, hash)) === null) return count;
  }
  return nights.length;
}

/** A command line for the working directory that bisects with `step`. Undefined if the history no longer has the range. */
export function bisectLine(range: CommitRange, step: string, history: GitHistory): string | undefined {
  const { ancestors, isShallow, prefix } = history;
  // The user's own clone has the commits that a shallow one lacks.
  if (!isShallow && !(ancestors.has(range.good) && ancestors.has(range.bad))) return undefined;
  const [good, bad] = [range.good.slice(0, 12), range.bad.slice(0, 12)];
  // Git bisects only from the top of a repository.
  const command = prefix === '' ? 'git' : `git -C ${prefix.replaceAll(/[^/]+/g, '..').slice(0, -1)}`;
  const run = prefix === '' ? step : `sh -c ${quote(`cd ${quote(`./${prefix}`)} || exit 125; ${step}`)}`;
  // The night before may have missed the bug, and git would then blame the first commit. So its commit is tested first.
  return `${command} bisect start ${bad} ${good} && git checkout -q ${good} && ${command} bisect run ${run}`;
}
