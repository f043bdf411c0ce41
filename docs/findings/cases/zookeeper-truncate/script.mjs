// ZooKeeper 3.9.6. Mended in: none.
// Needs Java, Maven and strace, which only chooses the moment of a SIGKILL. With `--control` the old leader is not elected again.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { killedAt } from '../programs.mjs';
import { verdict } from '../servers.mjs';
import { newEnsemble, startAll } from '../zookeeper/ensemble.mjs';

const [b, a, c] = await newEnsemble();
await startAll(a, b);
await startAll(c);
assert.equal(await a.role(), 'leader');
const session = await a.session();
assert(await session.create('/first'));
await sleep(1000);

// Only the leader logs this write, so it is not committed.
for (const follower of [b, c]) follower.pause();
void session.create('/uncommitted');
await sleep(500);
await Promise.all([a, b, c].map((server) => server.kill()));

// It is elected again and takes a snapshot, but its voter fails before it gets that write.
if (!process.argv.includes('--control')) {
  const started = a.start();
  assert(!(await b.start(killedAt('openat', `${b.files}/acceptedEpoch.tmp`))));
  await a.kill();
  await started;
  assert.match(a.log, /LEADING[^]*Snapshotting/);
}

await startAll(b, c);
await startAll(a);
assert.match(a.log, /Truncating log/);
const has = await Promise.all([a, b, c].map(async (server) => (await server.session()).exists('/uncommitted')));
const count = has.filter(Boolean).length;
verdict(count > 0, `${count} of 3 serving servers have a znode that was never committed`);
process.exit(0);
