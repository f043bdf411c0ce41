// cacheable 2.6.0 with @qified/redis 0.12.0. Mended in: none.
// Two caches with CacheableSync set the same key at the same time. Then a connection to Redis breaks.
import { setTimeout as sleep } from 'node:timers/promises';
import { RedisMessageProvider } from '@qified/redis';
import { Cacheable } from 'cacheable';
import { proxy, startRedis, verdict } from '../servers.mjs';

let connection;
const { host, port } = await proxy(await startRedis(), (_text, socket) => (connection = socket));
const [a, b] = [1, 2].map(
  () => new Cacheable({ sync: { qified: new RedisMessageProvider({ uri: `redis://${host}:${port}` }) } }),
);
// Until each hears the other.
while (!(await b.get('from a')) || !(await a.get('from b')))
  await Promise.all([a.set('from a', 1), b.set('from b', 1), sleep(50)]);

await Promise.all([a.set('key', 'of a'), b.set('key', 'of b')]);
await sleep(5000);
const [atA, atB] = [await a.get('key'), await b.get('key')];
verdict(atA !== atB, `5 s later, a has the value ${atA}, and b has the value ${atB}`);

// Without this listener, Node.js would end the process.
let uncaught = null;
process.on('uncaughtException', (error) => (uncaught = error));
for (const cache of [a, b]) cache.on('error', () => {});
connection.resetAndDestroy();
await sleep(1000);
verdict(uncaught !== null, `a connection to Redis breaks, and the uncaught exception is ${uncaught}`);
process.exit();
