// @nats-io/kv 3.4.0. Mended in: none.
// Needs `nats-server` 2.14 or later, or else Go. The kill is a race, so the script tries for up to four minutes.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kvm } from '@nats-io/kv';
import { connect } from '@nats-io/transport-node';
import { folder, startServer } from '../nats/server.mjs';
import { freePort, host, until, verdict } from '../servers.mjs';

const nodes = [];
for (const name of ['n1', 'n2', 'n3'])
  nodes.push({ name, port: await freePort(), route: `nats://${host}:${await freePort()}` });
function start(node) {
  const { name, port, route } = node;
  const cluster = ['--cluster_name', 'c', '--cluster', route, '--routes', nodes.map((one) => one.route).join()];
  node.server = startServer('-js', '-n', name, '-a', host, '-p', port, '-sd', `${folder}/${name}`, ...cluster);
}
nodes.forEach(start);
const connection = await until(() => connect({ port: nodes[0].port, ignoreClusterUpdates: true }));
const bucket = await until(() => new Kvm(connection).create('b', { replicas: 3 }));
const put = (key) => until(() => bucket.put(key, 'v'));

/** Kills the server of a watch's consumer just after a delivery. Returns the revisions that the watch got. */
async function round(delayMs) {
  const entries = await until(() => bucket.watch({ include: 'updates' }));
  const { leader } = (await entries._data.info(true)).cluster;
  // The client's own server stays up.
  const victim = nodes.slice(1).find(({ name }) => name === leader);
  const seen = [];
  void (async () => {
    for await (const { revision } of entries) {
      if (seen.push(revision) !== 1) continue;
      // The consumer's state has to be written, and the stream's block not yet.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
      victim?.server.kill('SIGKILL');
    }
  })();
  if (victim !== undefined) {
    const exit = once(victim.server, 'exit');
    await sleep(300);
    // The server delays the write of a block for as long as more messages arrive.
    while (seen.length === 0) await Promise.all([...'abcdefgh'].map((key, i) => sleep(i / 2).then(() => put(key))));
    await exit;
    start(victim);
    await sleep(1000);
    await put('last');
    await sleep(1500);
  }
  entries.stop();
  return seen;
}

const hasRepeat = (seen) => new Set(seen).size < seen.length;
let [seen, rounds] = [[], 0];
while (!hasRepeat(seen) && process.uptime() < 240) seen = await round((rounds++ % 4) / 3);
verdict(hasRepeat(seen), `in round ${rounds}, a watch got the revisions ${seen.join(' ')}`);
process.exit();
