// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK, Maven, and root for a loop device. `--control` syncs the disk before the power cut.
import { leaderOf, newCluster, startAll, startError } from '../java-lists/cluster.mjs';
import { newDisk } from '../programs.mjs';
import { frequentSnapshots, timeouts } from '../ratis/properties.mjs';
import { until, verdict } from '../servers.mjs';

const disk = newDisk();
const [follower, ...others] = await newCluster('ratis', { ...timeouts, ...frequentSnapshots }, [disk.folder]);
await startAll(...others);
const leader = await leaderOf(...others);
for (let element = 0; element < 60; element++) await leader.request(`append/k/${element}`);

// The follower gets a snapshot, and syncs the entries after it.
await startAll(follower);
await until(async () => follower.output.includes('successfully install the entire snapshot'));
await until(() => follower.request('query/k'));
await follower.kill();
if (process.argv.includes('--control')) disk.sync();
disk.cutPower();

const error = await startError(follower);
verdict(/snapshot is incomplete/.test(error), `after a snapshot and a power cut, the error of each start is ${error}`);
process.exit(0);
