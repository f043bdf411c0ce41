// redis-semaphore 5.8.0. Mended in: none.
// Anna's connection to Redis hangs. Her lock ends, and Ben gets it. Is she told?
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { proxy, startRedis, verdict } from '../servers.mjs';

const redis = await startRedis();
let hangs = false;
const options = { lockTimeout: 2000, acquireTimeout: 60_000, onLockLost: () => console.log('onLockLost is called') };
const anna = new Mutex(new Redis(await proxy(redis, () => !hangs)), 'lock', options);
const ben = new Mutex(new Redis(redis), 'lock', options);

await anna.acquire();
hangs = true;
await ben.acquire();
await sleep(3 * options.lockTimeout);
verdict(anna.isAcquired, `three leases after Ben got the lock, isAcquired is ${anna.isAcquired} for Anna`);
process.exit();
