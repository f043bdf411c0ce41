// redlock 5.0.0-beta.2, and its fork @sesamecare-oss/redlock 1.4.0. Mended in: none.
// What Anna sends to Redis is held up until her lock has ended and Ben has got it. When is she told?
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redlock as Fork } from '@sesamecare-oss/redlock';
import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { proxy, startRedis, verdict } from '../servers.mjs';

const redis = await startRedis();
const [leaseMs, patienceMs] = [2000, 8000];

async function lose(Lock, retryCount, comesBack) {
  const lock = crypto.randomUUID();
  let held = null;
  const network = Promise.withResolvers();
  const anna = new Lock([new Redis(await proxy(redis, () => held))], { retryCount });
  const ben = new Redlock([new Redis(redis)], { retryCount: -1, retryDelay: 20, retryJitter: 0 });
  const signal = await new Promise((has) => anna.using([lock], leaseMs, (own) => new Promise(() => has(own))));
  held = network.promise;
  await ben.acquire([lock], 60_000);
  const since = Date.now();
  if (comesBack) network.resolve();
  if (!signal.aborted) await Promise.race([once(signal, 'abort'), sleep(patienceMs)]);
  const ms = Date.now() - since;
  const told = signal.aborted ? `told ${ms} ms later` : `not told in ${patienceMs} ms`;
  const how = comesBack ? `Redis answers Anna again, retryCount ${retryCount}` : "Anna's connection hangs";
  verdict(ms > leaseMs / 2, `${Lock === Fork ? 'the fork' : 'redlock'}, ${how}: Ben has the lock, and she is ${told}`);
}

await Promise.all(
  [Redlock, Fork].flatMap((Lock) => [lose(Lock, 10, true), lose(Lock, -1, true), lose(Lock, 10, false)]),
);
process.exit();
