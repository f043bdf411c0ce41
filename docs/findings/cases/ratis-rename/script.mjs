// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK, Maven, mkfs.btrfs, and root for a loop device. `--control` uses ext4.
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderOf, newCluster, startAll, startError } from '../java-lists/cluster.mjs';
import { newDisk } from '../programs.mjs';
import { timeouts } from '../ratis/properties.mjs';
import { until, verdict } from '../servers.mjs';

const disk = newDisk(process.argv.includes('--control') ? 'ext4' : 'btrfs');
const [node, other] = await newCluster('ratis', timeouts, [disk.folder]);
await startAll(node, other);
const leader = await leaderOf(node, other);

// While the cluster is idle the file system commits, as btrfs does every 30 s.
await sleep(1_000);
disk.sync();

// A new term begins a new segment. Without the third node, a commit means that both nodes have synced it.
const follower = leader === node ? other : node;
follower.signal('SIGSTOP');
await until(async () => (await leader.request('status')).role !== 'leader');
follower.signal('SIGCONT');
await leaderOf(node, other);
await Promise.all([node.kill(), other.kill()]);
disk.cutPower();

const error = await startError(node);
verdict(
  /openSegment is expected to be null/.test(error),
  `after an election and a power cut, the error of each start is ${error}`,
);
process.exit(0);
