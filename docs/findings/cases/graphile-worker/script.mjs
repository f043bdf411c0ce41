// graphile-worker 0.18.0. Mended in: none.
// One connection to PostgreSQL breaks while the worker marks a job as done.
import { execFileSync } from 'node:child_process';
import { chmodSync, globSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Logger, run } from 'graphile-worker';
import { newFolder } from '../programs.mjs';
import { freePort, host, proxy, verdict } from '../servers.mjs';

const [folder, port] = [newFolder(), await freePort()];
chmodSync(folder, 0o777);
// PostgreSQL refuses to run as root.
const user = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};
const [control = 'pg_ctl'] = globSync('/usr/lib/postgresql/*/bin/pg_ctl');
const postgres = (...words) => execFileSync(control, ['-D', 'data', ...words], { cwd: folder, ...user });
postgres('init', '-o', '--auth=trust --username=postgres --no-sync');
postgres('start', '-l', 'log', '-o', `-h ${host} -p ${port} -k ${folder}`);
process.prependListener('exit', () => postgres('stop', '-m', 'immediate'));

let [hasRun, isBroken] = [false, false];
const db = await proxy({ host, port }, (text, socket) => {
  if (!hasRun || isBroken || !/delete from/i.test(text)) return true;
  isBroken = true;
  socket.resetAndDestroy();
  return false;
});
// Without this listener, Node.js would end the process.
let [unhandled, isTold] = [null, false];
process.on('unhandledRejection', (error) => (unhandled = error));

const runner = await run({
  connectionString: `postgres://postgres@${db.host}:${db.port}/postgres`,
  logger: new Logger(() => () => {}),
  taskList: { thumbnail: () => void (hasRun = true) },
});
runner.promise.catch(() => (isTold = true));
runner.events.on('worker:fatalError', () => (isTold = true));
await runner.addJob('thumbnail');
while (!isBroken) await sleep(20);
await sleep(1000);
verdict(
  unhandled !== null,
  `the runner reports ${isTold ? 'an' : 'no'} error, and the unhandled rejection is ${unhandled}`,
);
process.exit();
