// graphile-worker 0.18.0. Mended in: none.
// One connection to PostgreSQL breaks while the worker marks a job as done.
import { setTimeout as sleep } from 'node:timers/promises';
import { Logger, run } from 'graphile-worker';
import { startPostgres } from '../postgres.mjs';
import { proxy, verdict } from '../servers.mjs';

let [hasRun, isBroken] = [false, false];
const db = await proxy(await startPostgres(), (text, socket) => {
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
