// bee-queue 2.0.0. Mended in: none.
// The connection to Redis breaks during a check for stalled jobs, which has a callback for its errors.
import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bee-queue';
import { Redis } from 'ioredis';
import { proxy, startRedis, verdict } from '../servers.mjs';

let checks = 0;
const redis = await proxy(await startRedis(), (text, socket) => {
  if (!text.includes('stallBlock') || ++checks !== 3) return true;
  socket.resetAndDestroy();
  return false;
});
// Without this listener, Node.js would end the process.
let unhandled = null;
process.on('unhandledRejection', (error) => (unhandled = error));

const queue = new Queue('addition', { redis }).on('error', () => {});
await queue.ready();
await new Promise((failed) => queue.checkStalledJobs(200, (error) => error && failed()));
await sleep(500);
verdict(unhandled !== null, `the callback got the error, and the unhandled rejection is ${unhandled}`);

// Redis forgets its scripts when it restarts, as it does here.
await new Redis(redis).script('FLUSH');
await sleep(1000);
const refusal = await queue
  .createJob({})
  .save()
  .then(() => null, String);
verdict(refusal !== null, `Redis has lost its scripts, and saving a job fails with ${refusal}`);
process.exit();
