/** The simulated disk raises no false alarm on real storage engines. Needs Go, libsqlite3-dev, liblmdb-dev and libleveldb-dev. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firstFailure, source } from '../../sim/durability/campaign.ts';
import { canCompile, compile } from '../../sim/linux/compile.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { sampleSeeds } from '../../sample.ts';

const folder = temporaryFolder('engines');

function build(engine: string): string {
  if (engine !== 'bbolt') return compile(source(`${engine}.c`), folder, `-l${engine}`);
  execFileSync('go', ['build', '-C', source(engine), '-buildvcs=false', '-o', join(folder, engine)]);
  return join(folder, engine);
}

it.runIf(canCompile).each(['sqlite3', 'lmdb', 'leveldb', 'bbolt'])(
  '%s fails without syncs, and passes with them',
  { timeout: 3_600_000 },
  async (engine) => {
    const program = build(engine);
    expect(await firstFailure(program, 'unsafe', 10)).not.toBeNull();
    expect(await firstFailure(program, 'safe', sampleSeeds(100, 5))).toBeNull();
  },
);

it.runIf(canCompile)(
  'SQLite survives a failed sync with a rollback journal, and not in WAL mode',
  { timeout: 600_000 },
  async () => {
    const sqliteWith = (flag: string): string =>
      compile(source('sqlite3.c'), mkdtempSync(join(folder, 'sqlite-')), '-lsqlite3', flag);
    // This is SQLite's default. A checkpoint between the failed sync and the reboot would save the commits.
    const failure = await firstFailure(sqliteWith('-DCHECKPOINT_PAGES=1000'), 'safe', 40, ['disk']);
    expect(failure?.reason).toContain('fdatasync db-wal');
    const program = sqliteWith('-DJOURNAL="delete"');
    expect(await firstFailure(program, 'safe', sampleSeeds(40, 5), ['disk'])).toBeNull();
  },
);
