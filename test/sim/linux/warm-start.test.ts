import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { countWarmStarts, forgetStarts } from '../../../src/sim/linux/warm-start.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';
import { simulated } from './simulated.ts';

const folder = temporaryFolder('linux-warm-start');
let program: string;

async function run(seed = 1, ...args: string[]) {
  const before = countWarmStarts();
  const { lines, hash } = await simulated([program, ...args], { directory: folder, seed });
  return { lines, hash, isWarm: countWarmStarts() > before };
}

describe.runIf(canCompile)('the start of a Linux program', () => {
  beforeAll(() => {
    program = compile(join(import.meta.dirname, 'programs/long-start.c'), folder);
    return forgetStarts;
  });
  beforeEach(() => {
    forgetStarts();
    for (const name of ['read', 'mapped']) writeFileSync(join(folder, name), 'a');
  });

  it('is skipped from the third run of a seed on, with the same result', async () => {
    const cold = await run();
    const warm = { ...cold, isWarm: true };
    expect(cold).toMatchObject({ lines: ['a a 601 601'], isWarm: false });
    expect([await run(), await run(), await run()]).toEqual([cold, warm, warm]);
    expect(await run(2)).toMatchObject({ isWarm: false });
  });

  it.each([
    ['read', 'b a 601 601'],
    ['mapped', 'a b 601 601'],
  ])('runs again after a change of a file that it has %s', async (name, line) => {
    await run();
    await run();
    writeFileSync(join(folder, name), 'b');
    const changed = await run();
    expect(changed).toMatchObject({ lines: [line], isWarm: false });
    forgetStarts();
    expect(await run()).toEqual(changed);
  });

  it('is never skipped if it differs between two runs', async () => {
    for (let i = 0; i < 3; i++) expect(await run(1, 'rdrand')).toMatchObject({ lines: ['a a 601 601'], isWarm: false });
  });
});
