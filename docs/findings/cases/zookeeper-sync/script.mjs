// ZooKeeper 3.9.6. Mended in: none.
// Needs Java, Maven and root. With `--control` no sync fails.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { newFailingDisk, newFolder } from '../programs.mjs';
import { until, verdict } from '../servers.mjs';
import { newEnsemble, startAll } from '../zookeeper/ensemble.mjs';

// `a` has the highest id, so it leads.
const disk = newFailingDisk();
const [c, b, a] = await newEnsemble([newFolder(), newFolder(), disk.folder]);
await startAll(a, b);
await startAll(c);
const writer = await b.session();
assert(await writer.create('/first'));
await sleep(1000);

// The followers commit this while the leader's sync fails. It is killed before it leads again, and takes a snapshot.
if (!process.argv.includes('--control')) disk.fail();
const isAcknowledged = await writer.create('/second');
for (let left = 100; left > 0 && !a.log.includes('Severe'); left--) await sleep(10);
await a.kill();
disk.heal();
await until(async () => [await b.role(), await c.role()].includes('leader'));

// It finds the transaction in its page cache, so the new leader does not send it.
await startAll(a);
assert(await (await a.session()).create('/third'));
await sleep(1000);
await a.kill();
disk.reboot();
await startAll(a);

const found = [];
for (const server of [a, b, c]) {
  const { exists } = await server.session();
  assert(await exists('/third'));
  found.push(await exists('/second'));
}
const kind = isAcknowledged ? 'an acknowledged' : 'a committed';
verdict(
  new Set(found).size > 1,
  `${found.filter(Boolean).length} of 3 servers have ${kind} znode, and all have a later one`,
);
process.exit(0);
