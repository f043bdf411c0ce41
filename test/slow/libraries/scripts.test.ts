/** Each part of the scripts of `clew reproduce` runs on real processes. Some need `redis-server`. */

import { mkdtemp, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { endedText, scriptOf, type Play, type ScriptStep } from '../../../src/search/reproduce/script.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const store = temporaryFolder('scripts');
const step = (f: string, ...args: string[]): ScriptStep => ({ atMs: 0, f, args });

/** Returns what the script prints. It has to exit with the matching code, and to leave no files. */
async function verdictOf(play: Partial<Play> & Pick<Play, 'kind' | 'steps'>): Promise<string> {
  const folder = await mkdtemp(join(store, 'script-'));
  const script = scriptOf({
    shows: 'promise',
    adapter: join(import.meta.dirname, 'toys.mjs'),
    nodes: ['n1'],
    servers: [],
    settings: {},
    leaseMs: 1000,
    toldWithinMs: 300,
    withinS: 4,
    ...play,
  });
  await writeFile(join(folder, 'script.mjs'), script);
  const options = { cwd: folder, env: { TMPDIR: folder }, reject: false };
  const { stdout, exitCode } = await execa(process.execPath, ['script.mjs'], options);
  expect([exitCode, await readdir(folder)]).toEqual([stdout === 'holds' ? 0 : 1, ['script.mjs']]);
  return stdout;
}

describe.concurrent.each([
  { where: "in the script's process", faults: [], crash: `a node ${endedText}: Error: Redis is gone` },
  {
    where: 'in processes of their own',
    faults: [step('pause', 'n1'), step('resume', 'n1')],
    crash: `n1 ${endedText} with code 1`,
  },
])('with nodes $where', ({ faults, crash }) => {
  it.each<[Play['kind'], ScriptStep, readonly string[], RegExp]>([
    ['jobs', step('addJob', 'n1'), ['n1'], /^broken: acknowledged, and not run in 4 s$/],
    ['lock', step('holdAtOnce'), ['n1'], /^broken: two held the lock for \d+00 ms, and neither was told$/],
    ['caches', step('setAtOnce'), ['n1', 'n2'], /^broken: after 10 s, n1 and n2 have the values of n1 and n2$/],
    ['caches', step('setInTurns'), ['n1', 'n2'], /^broken: after 10 s, n1 and n2 have the values of n1 and n2$/],
    ['invalidation', step('changeWhileLoading', 'n1'), ['n1'], /^broken: the old value stays after it was forgotten$/],
  ])('a script tells a careless library of %s from a correct one', async (kind, operation, nodes, broken) => {
    const verdict = (careless: boolean) =>
      verdictOf({ kind, nodes, steps: [...faults, operation], settings: { toy: kind, careless } });
    expect(await Promise.all([verdict(false), verdict(true)])).toEqual(['holds', expect.stringMatching(broken)]);
  });

  it('a message has to arrive at each node', async () => {
    const verdict = (...nodes: string[]) =>
      verdictOf({ kind: 'messages', nodes, steps: [...faults, step('publish', 'n1')], settings: { toy: 'messages' } });
    expect(await Promise.all([verdict('n1'), verdict('n1', 'n2')])).toEqual([
      'holds',
      'broken: acknowledged, and not at each node in 4 s',
    ]);
  });

  const onRedis = { kind: 'jobs', adapter: join(import.meta.dirname, 'ping.mjs'), servers: ['redis'] } as const;

  it('a link that is cut delivers its data only once it is joined', async () => {
    const steps = [...faults, step('cut', 'n1 to redis'), step('addJob', 'n1')];
    const joined = [...steps, { ...step('join', 'n1 to redis'), atMs: 200 }];
    expect(await Promise.all([verdictOf({ ...onRedis, steps }), verdictOf({ ...onRedis, steps: joined })])).toEqual([
      'broken: acknowledged, and not run in 4 s',
      'holds',
    ]);
  });

  it('a script notices the crash of a node', async () => {
    const steps = [...faults, step('kill', 'redis')];
    expect(await verdictOf({ ...onRedis, shows: 'crash', withinS: 60, steps })).toBe(`broken: ${crash}`);
  });
});

it('a node that a script kills has not crashed, and Redis starts again', async () => {
  const steps = [step('kill', 'n1'), step('kill', 'redis'), step('startRedis', 'redis'), step('startNode', 'n1')];
  const play = { kind: 'jobs', servers: ['redis'], settings: { toy: 'jobs' }, steps } as const;
  expect(await verdictOf({ ...play, shows: 'crash' })).toBe('holds');
});
