/** The cases for system calls print what they print on Linux, however the seed preempts their threads and processes. */

import { beforeAll, describe, expect, it } from 'vitest';
import type { Listening } from '../../src/sim/os/world.ts';
import { byCase, runOnLinux } from '../sim/linux/cases.ts';
import { canCompile } from '../sim/linux/compile.ts';
import { simulated, type SimulatedOptions } from '../sim/linux/simulated.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sampleSeeds } from '../sample.ts';

const folder = temporaryFolder('linux-seeds');

/** Threads are preempted only on a machine that listens. No case connects to this port. */
const onStart: SimulatedOptions['onStart'] = ({ hostOf }) =>
  hostOf('n1').ports.add({ address: '127.0.0.9', port: 1 } as Listening);

describe.runIf(canCompile)('system calls under preemption', () => {
  let linux: Awaited<ReturnType<typeof runOnLinux>>;
  beforeAll(async () => void (linux = await runOnLinux(folder)));

  it.for(sampleSeeds(40, 4))('behave as on Linux with seed %i', async (seed) => {
    const actual = byCase((await simulated([linux.program], { seed, onStart })).lines);
    for (const [name, expected] of linux.real)
      if (expected[0]?.startsWith('skipped') !== true) expect(actual.get(name), name).toEqual(expected);
  });
});
