/** What a Go program finds in the simulator. */

import { expect, it } from 'vitest';
import { builtForm } from '../../src/go/build.ts';
import { real, simulated } from '../programs/programs.ts';
import { goRun, withGo } from './go.ts';

withGo('a simulated program in Go', () => {
  it.runIf(process.platform === 'linux')(
    'gets the answers of Linux about files, locks, mappings, TCP, UDP, TLS, signals and zones',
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

  it('has the order of its goroutines and its random numbers from the seed', async () => {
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
