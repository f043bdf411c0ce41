// @module-tag long

import { globSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { installed } from '../../../src/sim/servers/postgres/installed.ts';
import { trialPlan } from '../../runner/check/races/runs.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canSimulate } from './compile.ts';

async function start(seed: number, also = '', file = 'migrated.clew.ts') {
  const plan = await trialPlan({ system: join(import.meta.dirname, file), settings: { also } });
  const course = { kind: 'listed', operations: [], faults: [], healMs: [] } as const;
  const printed: string[] = [];
  const { hash } = await simulate({ ...plan, seed, startSeed: seed, course }, await systemUnderTestOf(plan), {
    onEvent: ({ node, kind, name }) => node === 'n1' && kind === 'log' && printed.push(name),
  });
  return { hash, receipt: printed.find((line) => /^[\da-f]{32}$/.test(line)), next: printed.at(-1) };
}

const folder = temporaryFolder('migrated');
const hasPostgres = installed().found.length > 0 && globSync('/usr/lib/postgresql/*/bin/psql').length > 0;

describe.runIf(canSimulate && hasPostgres)('a migration', () => {
  it('runs once for all seeds and keeps its sequences, and the first run is like a later one', async () => {
    const first = await start(1);
    expect(first.receipt).toBeDefined();
    expect(await start(2)).toMatchObject({ receipt: first.receipt, next: 'next 2' });
    expect(await start(1)).toEqual(first);
  });

  it(
    'in Node.js reaches a database at localhost, and runs again only when a file that it has read is newer',
    { tags: ['exhaustive'] },
    async () => {
      const path = join(folder, 'migration.sql');
      const startWith = (seed: number, value: number, mtimeS: number) => {
        writeFileSync(path, `create table numbers as select ${value} as number`);
        utimesSync(path, mtimeS, mtimeS);
        return start(seed, folder, 'migrated-node.clew.ts');
      };
      expect((await startWith(1, 7, 1000)).next).toBe('number 7');
      expect((await startWith(2, 8, 1000)).next).toBe('number 7');
      expect((await startWith(2, 8, 2000)).next).toBe('number 8');
    },
  );

  it('runs in each run if it leaves a file', { tags: ['exhaustive'] }, async () => {
    const first = await start(1, 'echo > generated');
    expect(first.next).toBe('next 2');
    expect((await start(2, 'echo > generated')).receipt).not.toBe(first.receipt);
  });
});
