/** The same small C programs run on Linux and in the simulator, and must print the same. */

import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import type { DiskTrouble } from '../../../src/cluster/faults.ts';
import { startLinux } from '../../../src/sim/linux/start.ts';
import { implemented } from '../../../src/sim/linux/syscalls.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { byCase, runOnLinux, sources } from './cases.ts';
import { canCompile } from './compile.ts';
import { simulated, type SimulatedOptions } from './simulated.ts';

const folder = temporaryFolder('linux-calls');
const cases = readdirSync(sources).flatMap((file) =>
  Array.from(readFileSync(join(sources, file), 'utf8').matchAll(/^CASE\((\w+)\)/gm), ([, name]) => name as string),
);

/** The calls that a thread has made between a `MARK` and its next output. See check.h. */
function comparedCalls(strace: string): ReadonlySet<string> {
  const [marked, calls] = [new Set<string>(), new Set<string>()];
  for (const [, tid = '', name = '', first] of strace.matchAll(/^\S+ \S+ (\d+) (\w+)\((-?\d*)/gm)) {
    if (name === 'close' && first === '-77') marked.add(tid);
    else if (name === 'write' && first === '1') marked.delete(tid);
    else if (marked.has(tid)) calls.add(name);
  }
  return calls;
}

async function runEverywhere() {
  const [{ program, real }, strace] = [await runOnLinux(folder), join(folder, 'strace')];
  const first = await simulated([program]);
  vi.stubEnv('CLEW_STRACE', strace);
  const second = await simulated([program]).finally(() => vi.unstubAllEnvs());
  const calls = comparedCalls(readFileSync(strace, 'utf8'));
  return { real, simulated: byCase(first.lines), first, second, calls, program };
}

describe.runIf(canCompile)('system calls', () => {
  let runs: Awaited<ReturnType<typeof runEverywhere>>;
  beforeAll(async () => void (runs = await runEverywhere()));

  it.for(cases)('%s behaves as on Linux', (name, { skip }) => {
    const [expected = [], actual = []] = [runs.real.get(name), runs.simulated.get(name)];
    expect(actual.at(-1)).toBe('child: 0');
    expect(actual.length).toBeGreaterThan(1);
    expect(actual[0]).not.toMatch(/^skipped/);
    if (expected[0]?.startsWith('skipped') === true) skip(expected[0]);
    expect(actual).toEqual(expected);
  });

  it('give the same run twice', () => {
    expect(runs.second.hash).toBe(runs.first.hash);
  });

  it('each have a case that compares their result', () => {
    // `sync` has no result, and on Linux it would wait for all disks. machine.test.ts checks its effect.
    expect(Object.keys(implemented).filter((name) => !runs.calls.has(name))).toEqual(['sync']);
  });

  it('are named if they are unknown, and only then', () => {
    expect([...runs.first.usage.unsupported]).toEqual(['the system call 999 (ENOSYS)']);
  });

  const lineOf = async (name: string, options?: SimulatedOptions): Promise<string | undefined> =>
    (await simulated([runs.program, name], options)).lines[1];

  it('deliver on the loopback before they return', async () => {
    expect(await lineOf('loopback_at_once')).toBe('3 0 2');
  });

  it('wait for a time of day by the clock as it is set', async () => {
    const onStart: SimulatedOptions['onStart'] = ({ world, hostOf }) =>
      void world.time.control(5e6, () => hostOf('n1').skew({ offsetMs: 60_000, rate: 1 }));
    expect(await lineOf('wall_clock_deadline', { onStart })).toBe('40');
  });

  it('give up a connection after TCP_USER_TIMEOUT, with data and with keep-alive probes', async () => {
    const onStart: SimulatedOptions['onStart'] = ({ world, hostOf, net }) => {
      const command = { path: runs.program, argv: ['all', 'silent_server'], env: {}, directory: '/', uid: 0 };
      startLinux(world, hostOf('n2'), command, { line: () => undefined, exit: () => undefined });
      world.time.control(1e6, () => (net.link(0, 1).cut = true));
    };
    expect(await lineOf('user_timeout', { onStart })).toMatch(/^ETIMEDOUT after 7 s, ETIMEDOUT after 2[01] s$/);
  });

  describe('of kernel AIO', () => {
    it('keep a write through a power cut only if a sync has covered it', async () => {
      const afterPowerCut = ['/bin/sh', '-c', 'cd aio_durability; echo $(find * -size +0) / $(find * -empty)'];
      const { lines } = await simulated([runs.program, 'aio_durability'], { afterPowerCut });
      expect(lines.at(-1)).toBe('o_dsync rwf_dsync synced / in_flight synced_early unsynced');
    });

    it('report a slow or failing disk in the event, and do not block the caller', async () => {
      const withDisk = (fault: DiskTrouble) =>
        lineOf('aio_slow_disk', {
          onStart: ({ world, hostOf }) => void world.time.control(1, () => hostOf('n1').setFaults([fault])),
        });
      expect(await withDisk({ kind: 'slow', syncMs: 500 })).toMatch(/^0 5\d\d 4096$/);
      expect(await withDisk({ kind: 'io-error' })).toMatch(/ -5$/);
      expect(await withDisk({ kind: 'full' })).toMatch(/ -28$/);
    });

    it.each([
      ['EIO', /^0 0 -5$/],
      ['short', / 2048$/],
      ['hang', /^0 \d{4} 4096$/],
    ] as const)('report the failure %s of a site in the event', async (fails, line) => {
      const onStart: SimulatedOptions['onStart'] = ({ world: { holds, time } }) => {
        holds.sites.set([
          { site: null, stops: 'thread', fails, matches: (_node, { onDisk }) => onDisk?.call === 'aio_write' },
        ]);
        time.control(2e6, () => holds.sites.set([]));
      };
      expect(await lineOf('aio_slow_disk', { onStart })).toMatch(line);
    });

    it('can be held between two requests of a batch, and a kill keeps the write in flight', async () => {
      const site = 'aio_fsync synced_early in aio_durability < main';
      const onStart: SimulatedOptions['onStart'] = ({ world }) =>
        world.holds.sites.set([{ node: 'n1', site, stops: 'node' }]);
      const { host } = await simulated([runs.program, 'aio_durability'], { onStart });
      expect(host.disk.find('/work-here/aio_durability/synced_early', '')).toMatchObject({ size: 4096 });
      expect(host.disk.exists('/work-here/aio_durability/in_flight')).toBe(false);
    });
  });

  it('show writes in a shared mapping of a real file', async () => {
    const directory = mkdtempSync(join(folder, 'shown-'));
    writeFileSync(join(directory, 'real'), 'a');
    expect(await lineOf('mapping_of_real_file', { directory })).toBe('ab');
  });
});
