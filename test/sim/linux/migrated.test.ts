// @module-tag long

import { globSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { subjectOf } from '../../../src/runner/extensions.ts';
import { simulate } from '../../../src/search/fuzz/simulate.ts';
import { installed } from '../../../src/sim/servers/postgres/installed.ts';
import { trialPlan } from '../../runner/races/runs.ts';
import { canSimulate } from './compile.ts';

async function start(seed: number, also = '') {
  const plan = await trialPlan({ system: join(import.meta.dirname, 'migrated.clew.ts'), settings: { also } });
  const course = { kind: 'listed', operations: [], faults: [], healMs: [] } as const;
  const printed: string[] = [];
  const { hash } = await simulate({ ...plan, seed, startSeed: seed, course }, await subjectOf(plan), {
    onEvent: ({ node, kind, name }) => node === 'n1' && kind === 'log' && printed.push(name),
  });
  return { hash, receipt: printed.find((line) => /^[\da-f]{32}$/.test(line)), next: printed.at(-1) };
}

const hasPostgres = installed().found.length > 0 && globSync('/usr/lib/postgresql/*/bin/psql').length > 0;

describe.runIf(canSimulate && hasPostgres)('a native migration', () => {
  it('runs once for all seeds and keeps its sequences, and the first run is like a later one', async () => {
    const first = await start(1);
    expect(first.receipt).toBeDefined();
    expect(await start(2)).toMatchObject({ receipt: first.receipt, next: 'next 2' });
    expect(await start(1)).toEqual(first);
  });

  it('runs in each run if it leaves a file', async () => {
    const first = await start(1, 'echo > generated');
    expect(first.next).toBe('next 2');
    expect((await start(2, 'echo > generated')).receipt).not.toBe(first.receipt);
  });
});
