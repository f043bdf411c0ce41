// @seald-io/nedb 4.1.2. Mended in: none.
// A process is killed while it appends a document to a small database. The document is large only so that the moment is easy to hit.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import Datastore from '@seald-io/nedb';
import { verdict } from '../servers.mjs';

const [given] = process.argv.slice(2);
const folder = given ?? mkdtempSync(join(tmpdir(), 'nedb-'));
const filename = join(folder, 'db');
const db = new Datastore({ filename });

if (given !== undefined) {
  await db.loadDatabaseAsync();
  await db.insertAsync([{ name: 'anna' }, { name: 'ben' }]);
  const { size } = statSync(filename);
  db.insertAsync({ text: 'x'.repeat(20_000_000) });
  while (statSync(filename).size === size) await turn();
  process.kill(process.pid, 'SIGKILL');
}
spawnSync(process.execPath, [import.meta.filename, folder]);
const error = await db.loadDatabaseAsync().then(
  () => null,
  ({ message }) => message,
);
verdict(error !== null, error ?? `the database has ${await db.countAsync({})} documents`);
rmSync(folder, { recursive: true });
