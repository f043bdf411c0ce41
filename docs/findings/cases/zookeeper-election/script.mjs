// ZooKeeper 3.9.6. Mended in: none.
// Needs Java and Maven, and takes three minutes. `--control` makes a write while the third server is cut off.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { host, proxy, until, verdict } from '../servers.mjs';
import { newEnsemble, startAll } from '../zookeeper/ensemble.mjs';

let isCut = false;
const [follower, leader, third] = await newEnsemble(undefined, async (port, from, to) =>
  from === 2 && to === 1 ? (await proxy({ host, port }, () => !isCut)).port : port,
);
await startAll(follower, leader);
await startAll(third);
assert.equal(await leader.role(), 'leader');

// The third server loses the leader, and can't join it again. It repeats its vote at growing intervals.
isCut = true;
await until(async () => third.log.includes('Notification time out: 12800'));
await until(async () => third.log.includes('Notification time out: 51200'));
if (process.argv.includes('--control')) assert(await (await leader.session()).create('/written'));

await leader.kill();
const killedAt = Date.now();
const seconds = () => Math.round((Date.now() - killedAt) / 1000);
const hasLeader = async () => [await follower.role(), await third.role()].includes('leader');
while (seconds() < 180 && !(await hasLeader())) await sleep(500);
verdict(seconds() > 30, `two connected servers of three had no leader for ${seconds()} s`);
process.exit(0);
