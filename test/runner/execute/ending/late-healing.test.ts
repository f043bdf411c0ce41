import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulated } from '../../simulated.ts';

it(
  'clients have their calm period after faults that ended late, and no more if the nodes agree',
  { tags: ['long'] },
  async () => {
    const system = resolve(import.meta.dirname, '../../../servers/following/slow-action.clew.ts');
    const options = { faults: ['repair'], timeLimitS: 8, rate: 5, seed: 1, settings: { follower: 'follows' } };
    const [run] = await simulated({ system, ...options });
    const healedS = (run?.history.find(({ f }) => f === 'heal')?.time ?? 0) / 1e9;
    const lastWriteS = (run?.history.findLast(({ f }) => f === 'write')?.time ?? 0) / 1e9;
    expect(healedS).toBeGreaterThan(20);
    expect(lastWriteS - healedS).toBeGreaterThan(1.5);
    expect(lastWriteS - healedS).toBeLessThan(6);
  },
);
