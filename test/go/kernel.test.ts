/** The system calls of a Go program in the simulator. */

import { expect, it } from 'vitest';
import { builtForm } from '../../src/cluster/go/build.ts';
import { servicePlatform } from '../../src/sim/programs/platform.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { real, simulated } from '../sim/nodejs/programs.ts';
import { goRun, inRepository, withGo } from './go.ts';

withGo('a simulated program in Go', () => {
  it.runIf(process.platform === 'linux')(
    'gets the same results as on Linux for files, locks, mmap, TCP, UDP, TLS, signals and time zones',
    async () => {
      const options = { env: { TZ: 'Europe/Berlin' } };
      const { command } = await builtForm({ command: goRun('kernel') }, '/', 'native');
      const expected = await real(command, options);
      expect(expected).toMatchObject({
        how: 'code 3',
        lines: expect.arrayContaining(['zones 21 14', 'spun']) as unknown,
      });
      expect(await simulated(goRun('kernel'), options)).toMatchObject(expected);
    },
  );

  it('gets what WASI preview 1 specifies for directories, flags and polling', async () => {
    expect((await simulated(goRun('wasi'))).lines).toEqual([
      'entries . .. f',
      'appended abcd',
      'opened in a renamed directory <nil>',
      'poll 3 0',
      'poll after the end 3 1',
    ]);
  });

  it('lists an installed folder with the 64-bit inode number that stat reports', async () => {
    const command = [...goRun('wasi'), 'inode', inRepository('test/go')];
    expect((await simulated(command, { portable: true })).lines).toEqual(['wide true same true']);
  });

  it('is stopped at its memory limit', async () => {
    await expect(simulated([...goRun('wasi'), 'leak'], { memoryLimitMb: 64 })).rejects.toThrow(
      'n1 ran out of memory: it used more than 64 MiB',
    );
  });

  it('aborts the run when a store could leave another mapping stale', async () => {
    await expect(simulated([...goRun('wasi'), 'overlap'])).rejects.toThrow('two shared mappings of different ranges');
  });

  it.each([
    ['the defaults of Go', 'default', 150],
    ['a KeepAliveConfig', 'quick', 3],
  ] as const)('times out a partitioned connection after the keep-alive time of %s', async (_name, config, seconds) => {
    const system = defineSystem({ name: 'pair', workloads: [], client: () => ({}) });
    const deployment = {
      system,
      module: inRepository('test/sim/nodejs/nothing.clew.ts'),
      mutant: null,
      settings: {},
    };
    const simulator = { pingEveryUs: null };
    const platform = servicePlatform({
      deployment,
      runId: 'test',
      nodes: ['n1', 'n2'],
      seed: 1,
      directory: null,
      simulator,
    });
    const lines: string[] = [];
    await platform.drive(async () => {
      const machines = await platform.open({
        line: (_machine, text) => void lines.push(text),
        exit: () => undefined,
      });
      for (const machine of machines.all) {
        await machine.write({});
        await machine.run([{ command: [...goRun('wasi'), machine.name === 'n1' ? 'listen' : config], env: {} }]);
      }
      while (lines.length === 0) await platform.clock.sleep(100);
      await machines.network.cut([['n2', 'n1']]);
      await platform.clock.sleep(200_000);
      await machines.stop();
    });
    expect(lines).toEqual(['connected', `${seconds} true`]);
  });

  it('gets its goroutine order and its random numbers from the seed', async () => {
    const run = (seed: number) => simulated(goRun('order'), { seed, seconds: 4000 });
    const [first, again, other] = [await run(1), await run(1), await run(2)];
    expect(again).toEqual(first);
    expect(other.lines[0]).not.toBe(first.lines[0]);
    expect(other.lines[1]).not.toBe(first.lines[1]);
    expect(first.lines.slice(2)).toEqual([
      '1h0m0s 2026-01-01',
      '[10.0.0.1] <nil>',
      '[] lookup example.com: no such host',
      '[127.0.0.1/8 10.0.0.1/16] <nil>',
      "the program gets an error for os/exec, which can't be simulated: run it with --cluster netns",
      expect.stringContaining('fork/exec /bin/true'),
    ]);
  });
});
