/**
 * `.ci/run` in a small repository, where it installs nothing and each job is a line of shell.
 *
 * @module-tag long
 */

import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { olderNode, olderNodeSentence } from '../older-node.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('ci-run');

/** `slow-go` runs beside the others. A job runs the variable of its name, if that is set. */
const smallJobs = `
set_up() { in_front "$@"; }
install_for_release() { :; }
for job in "\${!release_jobs[@]}"; do [[ $job == slow-* ]] || unset "release_jobs[$job]"; done
run_job() {
  local script=JOB_\${1//-/_}
  echo "$1" >>../started
  step 100 "$1" sh -c "\${!script:-true}"
}
`;
const all = ['slow-a', 'slow-b', 'slow-c', 'slow-go'];

async function newRepository() {
  const home = mkdtempSync(join(folder, 'home-'));
  const cwd = join(home, 'a checkout');
  const scripts = ['run', 'jobs.sh', 'results.sh', 'setup.sh', 'check-node.mjs'].map((name) => `.ci/${name}`);
  for (const file of ['.gitignore', 'src/core/require-node.mjs', ...scripts])
    cpSync(join(packageRoot, file), join(cwd, file));
  appendFileSync(join(cwd, '.ci/jobs.sh'), smallJobs);
  const sh = (script: string) => execa('sh', ['-ec', script], { cwd });
  await sh(`git init -q; echo 1 >source; mkdir -p test/slow/go/deep; git add .
    cd test/slow; touch a.test.ts b.test.ts c.test.ts go/deep/d.test.ts helper.ts`);
  const start = (words: readonly string[], env = {}) =>
    execa('bash', ['.ci/run', ...words], { cwd, env: { CLEW_SAMPLE: '', ...env }, reject: false, detached: true });
  async function run(words: readonly string[], env = {}) {
    writeFileSync(join(home, 'started'), '');
    const { exitCode, stdout, stderr } = await start(words, env);
    const started = readFileSync(join(home, 'started'), 'utf8').match(/.+/g)?.toSorted() ?? [];
    return { exitCode, stdout, stderr, started, last: stdout.split('\n').at(-1) };
  }
  return { home, sh, start, run, release: (env = {}) => run(['release'], env) };
}

describe.runIf(process.platform === 'linux')('.ci/run', () => {
  it('runs every job of the gate each time, also after a failure, and ends with the counts', async () => {
    const { run } = await newRepository();
    const started = (await run(['--list'])).stdout.match(/^\S+/gm) ?? [];
    expect(await run([])).toMatchObject({ exitCode: 0, started, last: `${started.length} passed, 0 failed` });
    const last = `${started.length - 2} passed, 2 failed`;
    expect(await run([], { JOB_netns: 'false', JOB_go: 'false' })).toMatchObject({ exitCode: 1, started, last });
  });

  it('starts no job on an older Node, and says why', async () => {
    const { run } = await newRepository();
    const refused = { exitCode: 2, started: [], stdout: '', stderr: olderNodeSentence };
    expect(await run([], olderNode)).toMatchObject(refused);
  });

  it('repeats only the failed jobs of the release suite, with the same seed', async () => {
    const { release } = await newRepository();
    const failed = await release({ CLEW_SAMPLE: '7', JOB_slow_b: 'false' });
    expect(failed).toMatchObject({ exitCode: 1, started: all, last: '3 passed, 1 failed' });
    const resumed = await release({ JOB_slow_b: 'test $CLEW_SAMPLE = 7' });
    expect(resumed).toMatchObject({ exitCode: 0, started: ['slow-b'], last: '4 passed, 0 failed' });
    expect(resumed.stdout).toMatch(/^slow-a .* passed earlier$[^]*CLEW_SAMPLE=7/m);
    expect(await release()).toMatchObject({ exitCode: 0, started: [], last: '4 passed, 0 failed' });
    expect((await release({ CLEW_SAMPLE: '8' })).started).toEqual(all);
  });

  it('always runs a named job, whose failure replaces its earlier pass', async () => {
    const { run, release } = await newRepository();
    await release();
    expect((await run(['release', 'slow-a'], { JOB_slow_a: 'false' })).last).toBe('0 passed, 1 failed');
    expect((await release()).started).toEqual(['slow-a']);
  });

  it('counts no result of another source', async () => {
    const { sh, release } = await newRepository();
    await release();
    for (const change of ['echo 2 >source', 'chmod +x source', 'touch untracked', 'rm source']) {
      await sh(change);
      expect(await release(), change).toMatchObject({ exitCode: 0, started: all });
    }
  });

  it('repeats only the jobs that read a changed test or page, and all jobs after a change of a helper', async () => {
    const { sh, release } = await newRepository();
    await sh('touch test/slow/findings.test.ts');
    await release({ CLEW_SAMPLE: '7' });
    for (const [change, started] of [
      ['touch CHANGELOG.md test/quick.test.ts; echo 1 >test/slow/go/deep/d.test.ts', ['slow-go']],
      ['mkdir docs; touch docs/page.md', ['slow-findings']],
      ['echo 1 >test/slow/helper.ts', [...all, 'slow-findings'].toSorted()],
    ] as const) {
      await sh(change);
      expect(await release(), change).toMatchObject({ started, last: '5 passed, 0 failed' });
    }
  });

  it('stops and does not count a job if the source changed meanwhile, even if it was changed back', async () => {
    const { sh, release } = await newRepository();
    await sh('touch -d yesterday source');
    const changed = await release({ JOB_slow_b: 'echo 2 >source; echo 1 >source' });
    expect(changed.exitCode).toBe(1);
    expect(changed.stdout).toMatch(/slow-b does not count.*\n[^]*> source [^]*^slow-c .* did not start$/m);
    expect((await release()).started).toEqual(expect.arrayContaining(['slow-b', 'slow-c']));
  });

  it.for(['SIGINT', 'SIGTERM'])('ends its jobs on %s, and counts none that then exits with 0', async (signal) => {
    const { home, start, release } = await newRepository();
    const waits = (name: string) => `trap 'touch ../${name}.ended; exit 0' TERM; sleep 300 & touch ../${name}; wait`;
    const exist = (...files: readonly string[]) => files.every((file) => existsSync(join(home, file)));
    const suite = start(['release'], { JOB_slow_b: waits('b'), JOB_slow_go: waits('go') });
    await expect.poll(() => exist('b', 'go')).toBe(true);
    // A terminal sends Ctrl-C to the whole process group.
    process.kill(Number(suite.pid) * (signal === 'SIGINT' ? -1 : 1), signal);
    const { exitCode, stdout } = await suite;
    expect([exitCode, exist('b.ended', 'go.ended')]).toEqual([1, true]);
    expect(stdout).toMatch(/^slow-b .* did not finish$[^]*^1 passed, \d failed$/m);
    expect(await release()).toMatchObject({ exitCode: 0, started: ['slow-b', 'slow-c', 'slow-go'] });
  });
});
