/**
 * The verdicts on simulated compose projects.
 * @module-tag long
 */

import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { saveBusybox } from '../sim/containers/archives.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import {
  always,
  canSimulateProjects,
  get,
  idle,
  projectPairs,
  shell,
  templateProject,
  writeProject,
  type Project,
} from './projects.ts';
import { searchSeeds } from '../seeds.ts';

const home = temporaryFolder('compose-verdicts');
const archive = join(home, 'busybox.tar');
let projects = 0;
const write = (project: Project) =>
  writeProject(join(home, `project-${projects++}`), project, { CLEW_IMAGES: archive });
const test = 'test compose.yml --cluster sim';

describe.runIf(canSimulateProjects)('a simulated compose project', () => {
  beforeAll(() => saveBusybox(archive));

  it.each(Object.entries(projectPairs))('passes only without %s', async (_name, { project, options, code, text }) => {
    const correct = await write(project(false)).run(`${test} ${options}`);
    expect(correct.code, correct.text).toBe(0);
    const broken = await write(project(true)).run(`${test} ${options}`);
    expect(broken.text).toContain(text);
    expect(broken.code, broken.text).toBe(code);
  });

  it('runs one final command, and does not require the assertions of the other', async () => {
    const { run } = write(
      templateProject({
        singleton_driver_fill: `${get}; ${always('a')}; ${always('b')}; mkdir /data # ANTITHESIS_STOP_FAULTS`,
        eventually_a: `${always('a', true)}; rmdir /data`,
        finally_b: `${always('b', true)}; rmdir /data`,
      }),
    );
    const { code, text } = await run(`${test} --faults none --time-limit 1 --seed 1`);
    expect(code, text).toBe(0);
    expect(text).toMatch(/eventually_a.*other seeds draw/);
    expect(text).toContain('singleton_driver_fill mentions ANTITHESIS_STOP_FAULTS');
  });

  it(
    'has an outage among its first seeds that outlasts the timeout of a standby',
    { tags: ['exhaustive'] },
    async () => {
      const watch = `misses=0; while [ $misses -lt 9 ]; do sleep 10; timeout 1 ${get} && misses=0 || misses=$((misses + 1)); done`;
      const standby = { ...shell(`${watch}; exec httpd -f -h /etc`), labels: { 'clew.faults': 'false' } };
      const scripts = {
        singleton_driver_get: `${get}; true`,
        finally_one_primary: '! wget -qO- http://standby/hostname',
      };
      const { run } = write(templateProject(scripts, { standby }));
      const { code, text } = await run('fuzz compose.yml --seeds 1..10 --jobs 1 --fail-fast --no-shrink --verbose');
      expect(text).toContain('finally_one_primary fails after healing');
      expect(text).toContain('no node was out for longer than');
      expect(code).toBe(1);
    },
  );

  it("spares a service with Antithesis's label, and says if it gets fewer faults than that allows", async () => {
    const excluding = (words: string) => ({ ...idle, labels: { 'com.antithesis.exclude_from_faults': words } });
    const services = { tracer: excluding('network,kill,pause,stop'), cache: excluding('network') };
    const { run, read } = write(templateProject({ singleton_driver_get: `${get}; true` }, services));
    const { code, text } = await run(`${test} --faults kill --time-limit 10 --seed 1`);
    expect(code, text).toBe(0);
    expect(text).toContain('exclude_from_faults of cache excludes only some faults, but it gets none');
    const faults = read('store/latest/history.jsonl')
      .match(/^.*"start-kill".*$/gm)
      ?.join();
    expect(faults).toContain('web');
    expect(faults).not.toMatch(/tracer|cache/);
  });

  const leavesWork = `${get}; mkdir /once && exit; touch /open; sleep 4; rm -f /open`;

  it('kills its drivers for an eventually command, also in a replay', async () => {
    const { run } = write(templateProject({ parallel_driver_work: leavesWork, eventually_closed: '! ls /open' }));
    await searchSeeds(
      { first: 5, count: 10 },
      (seed) => run(`${test} --faults none --time-limit 2 --seed ${seed}`),
      ({ code }) => code === 1,
    );
    expect((await run('replay store/latest')).text).toContain('eventually_closed exited with code 1');
  });

  it('skips a finally command after a driver was killed', async () => {
    const scripts = { parallel_driver_work: leavesWork, finally_closed: '! ls /open' };
    const { run } = write(templateProject(scripts, {}, { labels: { 'clew.timeout': '1' } }));
    const { code, text } = await run(`${test} --faults none --time-limit 2 --seed 1`);
    expect(text).toContain('was skipped, since tests/main/parallel_driver_work did not end');
    expect(code).toBe(2);
  });
});
