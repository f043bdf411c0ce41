/** When a night builds an earlier commit, and what happens if it can't. */

// @module-tag long
// @module-tag posix

import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { clew, endIdleHosts } from '../clew.ts';
import { createProject, readNights } from './project.ts';

const root = temporaryFolder('baseline');
const fuzz = 'fuzz registers.clew.mjs --nights nights.json --jobs 1 --seeds 1..3 --allow-known';

async function projectWithKnownBug(name: string) {
  const project = createProject(join(root, name));
  const { folder, commit, write, git } = project;
  const night = (build: string, ...flags: readonly string[]) => {
    const faults = flags.includes('--faults') ? [] : ['--faults', 'none'];
    const words = [...fuzz.split(' '), ...faults, '--bisect-build', build, ...flags];
    return clew(words, { XDG_CACHE_HOME: root }, undefined, folder);
  };
  commit('cache reads', { cachesReads: true });
  write('.git/info/exclude', 'node_modules\n');
  write('node_modules/library/index.js', '');
  expect((await night('false')).code).toBe(1);
  const file = join(folder, 'nights.json');
  const snapshot = () => [readFileSync(file, 'utf8'), git('status', '-sb'), git('worktree', 'list'), git('reflog')];
  return { ...project, night, file, snapshot };
}

it(
  'only changed programs need a build, and one that fails or is killed changes nothing',
  { tags: ['exhaustive'], timeout: 600_000 },
  async () => {
    const { folder, commit, edit, night, file, snapshot } = await projectWithKnownBug('builds');
    commit('change nothing');
    expect((await night('false')).code).toBe(0);

    edit('registers.mjs', 'waiting', 'pending');
    commit('rename a variable');
    const before = snapshot();
    const failed = await night('rm -r registers.mjs node_modules/library && echo no compiler && false');
    expect(failed.stdout).toMatch(/nights\.json is unchanged.*failed: no compiler.*matched only by name/s);
    expect(failed.code).toBe(2);
    expect((await night('rm registers.mjs; kill -9 $PPID')).code).toBeUndefined();
    expect(snapshot()).toEqual(before);
    expect(existsSync(join(folder, 'node_modules/library'))).toBe(true);

    const known = await night('true');
    expect(known.stdout).toMatch(/known: .*sampled runs also fail at the commit of night 1/s);
    expect(known.code).toBe(0);

    edit('registers.mjs', 'pending', 'waiting');
    expect((await night('false', '--match-by-name')).code).toBe(0);
    expect(readNights(file).nights[3]?.results).toMatchObject([{ status: 'known', isMatchedByName: true }]);
  },
);

it(
  'a bug behind a frequent one of its class is new, also if one night has missed it',
  { tags: ['exhaustive'], timeout: 600_000 },
  async () => {
    const { write, edit, commit, night } = await projectWithKnownBug('hidden');
    // Accepted runs are not probed for their causes, so both bugs have one name.
    write('clew.config.mjs', "export default { accept: [{ failure: 'linearizable', reason: 'the cache' }] };");
    commit('skip the sync', { cachesReads: true, skipsSync: true });
    endIdleHosts();
    expect((await night('true')).code).toBe(0);

    edit('registers.mjs', 'waiting', 'pending');
    commit('rename a variable');
    const { code, stdout } = await night('true', '--faults', 'kill');
    expect(stdout).toMatch(/new: .*variations pass at the commit of night 1.*2 since night 1.*skip the sync.*known: /s);
    expect(code).toBe(1);
  },
);

it('a commit that is no ancestor of the checkout is not built', async () => {
  const { edit, git, night } = await projectWithKnownBug('no-ancestor');
  edit('registers.mjs', 'waiting', 'pending');
  git('commit', '-qa', '--amend', '-m', 'another history');
  const { code, stdout } = await night('false');
  expect(stdout).toContain('matched only by name: the commits of its earlier nights are no ancestors');
  expect(stdout).toContain('pass --match-by-name');
  expect(code).toBe(2);
});

it(
  'a new bug in a workspace is new beside an entry of accept',
  { tags: ['exhaustive'], timeout: 600_000 },
  async () => {
    const { folder, write, edit, commit } = createProject(join(root, 'workspace'));
    const night = () => clew([...fuzz.split(' '), '--faults', 'none'], { XDG_CACHE_HOME: root }, undefined, folder);
    write('.gitignore', 'store\nnode_modules\nnights.json\n');
    write('library/index.mjs', readFileSync(join(folder, 'registers.mjs'), 'utf8'));
    write('registers.mjs', "export * from 'library/index.mjs';");
    write('clew.config.mjs', "export default { accept: [{ failure: 'linearizable', reason: 'another bug' }] };");
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync('../library', join(folder, 'node_modules/library'));
    commit('a store');
    expect((await night()).code).toBe(0);

    edit('library/index.mjs', 'value: present', 'value: cache.get(key) ?? present');
    commit('cache reads');
    // A process keeps the program that it has loaded.
    endIdleHosts();
    const { code, stdout } = await night();
    expect(stdout).toMatch(/new: .*variations pass at the commit of night 1.*"accept" has its class/s);
    expect([code, (await night()).code]).toEqual([1, 0]);
  },
);

it(
  'a failure that has another name at the earlier commit is known',
  { tags: ['exhaustive'], timeout: 600_000 },
  async () => {
    const { edit, commit, night } = await projectWithKnownBug('renamed');
    const assertion = "if (f === 'read' && (cache.get(key) ?? present) !== present) throw new Error('a stale cache');";
    edit('registers.mjs', "if (f === 'read')", `${assertion}\nif (f === 'read')`);
    commit('assert that the cache is fresh');
    endIdleHosts();
    const { code, stdout } = await night('true');
    expect(stdout).toMatch(/Failures: 1 known .*known: crashes.*its class was "linearizable/s);
    expect(code).toBe(0);
  },
);
