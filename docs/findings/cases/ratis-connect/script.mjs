// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK, Maven, and root for a network namespace. `--control` lets the resets of the killed node through.
import { execFileSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { build, leaderOf, newCluster, startAll } from '../java-lists/cluster.mjs';
import { timeouts } from '../ratis/properties.mjs';
import { until, verdict } from '../servers.mjs';

// The script takes loopback down, so it runs again in a new namespace, where no interface is up.
if (Object.keys(networkInterfaces()).length > 0) {
  await build('ratis');
  execFileSync('unshare', ['--net', ...process.argv], { stdio: 'inherit' });
  process.exit(0);
}
const setLoopback = (state) => execFileSync('ip', ['link', 'set', 'lo', state]);
setLoopback('up');

// The follower's kernel accepts the leader's connections, but the follower does not get to answer.
const [follower, ...others] = await newCluster('ratis', timeouts);
await startAll(follower);
follower.signal('SIGSTOP');
await startAll(...others);
await leaderOf(...others);
await sleep(2_000);

// A machine that loses power sends no resets.
if (!process.argv.includes('--control')) setLoopback('down');
await follower.kill();
setLoopback('up');
await startAll(follower);

const hasEntries = await until(async () => (await follower.request('status')).applied >= 0).catch(() => false);
await leaderOf(...others);
const { applied } = await follower.request('status');
verdict(!hasEntries, `within a minute of its restart, a follower has applied ${applied + 1} entries`);
process.exit(0);
