// SQLite 3.53.4. Mended in: none.
// Needs root, and uses the SQLite of Node.js. With `--control` no sync fails.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { DatabaseSync } from 'node:sqlite';
import { newFailingDisk } from '../programs.mjs';
import { verdict } from '../servers.mjs';

const disk = newFailingDisk();
const path = `${disk.folder}/db`;
const program = `const db = new (require('node:sqlite').DatabaseSync)(process.argv[1]);
  db.exec('pragma journal_mode = wal; pragma synchronous = full; create table if not exists t (name)');
  process.on('message', (name) => {
    try { db.prepare('insert into t values (?)').run(name); process.send(true); } catch { process.send(false); }
  });`;

/** A process that never closes the database, which would make a checkpoint. */
function start() {
  const child = spawn(process.execPath, ['-e', program, path], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
  return {
    insert: async (name) => child.send(name) && (await once(child, 'message'))[0],
    kill: () => child.kill('SIGKILL') && once(child, 'exit'),
  };
}

const first = start();
await first.insert('before');
if (!process.argv.includes('--control')) disk.fail();
await first.insert('failed');
await first.kill();
disk.heal();

const second = start();
let committed = 0;
for (let i = 0; i < 20; i++) committed += Number(await second.insert('later'));
await second.kill();
disk.reboot();

const { found } = new DatabaseSync(path).prepare("select count(*) as found from t where name = 'later'").get();
verdict(found < committed, `${found} of ${committed} later commits are left`);
