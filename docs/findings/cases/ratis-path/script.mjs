// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK and Maven. `--control` names the same folder by its absolute path.
import { leaderOf, newCluster, startAll } from '../java-lists/cluster.mjs';
import { frequentSnapshots, timeouts } from '../ratis/properties.mjs';
import { until, verdict } from '../servers.mjs';

const storage = process.argv.includes('--control') ? {} : { 'raft.server.storage.dir': 'data' };
const [follower, ...others] = await newCluster('ratis', { ...timeouts, ...frequentSnapshots, ...storage });
await startAll(...others);
const leader = await leaderOf(...others);
for (let element = 0; element < 60; element++) await leader.request(`append/k/${element}`);

await startAll(follower);
const rejections = () => follower.output.match(/installSnapshot failed\n.*is not an ancestor/g)?.length ?? 0;
const hasSnapshot = () => follower.output.includes('successfully install the entire snapshot');
await until(async () => hasSnapshot() || rejections() >= 50);
verdict(!hasSnapshot(), `a lagging follower has rejected the leader's snapshot ${rejections()} times`);
process.exit(0);
