/** The scenarios for one bad disk on real processes and real ext4. Needs root. */

import { expect, it } from 'vitest';
import { diskFaultsOf } from '../../src/cluster/disks.ts';
import { clew } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('bad-disk');

it.runIf(diskFaultsOf(['disk']) === true)(
  'the example store survives a real bad disk',
  { timeout: 300_000 },
  async () => {
    const line =
      'test ./examples/bad-disk/store.clew.ts --cluster netns --faults disk,damage --time-limit 45 --rate 10 --seed 1';
    const { code, stdout, stderr } = await clew([...line.split(' '), '--store', store]);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain('at least one of each kind');
  },
);
