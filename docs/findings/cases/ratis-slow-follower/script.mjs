// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK, Maven, and the right to attach strace, which only delays syncs. `--control` restarts the follower at the end.
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderOf, newCluster, startAll } from '../java-lists/cluster.mjs';
import { delayCalls } from '../programs.mjs';
import { frequentSnapshots, timeouts } from '../ratis/properties.mjs';
import { until, verdict } from '../servers.mjs';

const [follower, ...others] = await newCluster('ratis', { ...timeouts, ...frequentSnapshots });
await startAll(...others);
const leader = await leaderOf(...others);
// With a sync after each entry, the rest of a batch is almost always queued. The segments have their default size.
const options = '-Draft.server.log.force.sync.num=1 -Draft.server.log.segment.size.max=32MB';
await follower.restart(['env', `_JAVA_OPTIONS=${options}`]);
await until(() => follower.request('query/k').then(() => true));

let element = 0;
const append = () =>
  leader.request(`append/k/${++element}`).then(
    () => true,
    () => false,
  );

// The follower falls behind the leader's log, and gets a snapshot while it still writes entries.
const heal = delayCalls(follower.pid(), 'fsync,fdatasync', 200);
await until(async () => {
  await Promise.all(Array.from({ length: 16 }, append));
  return follower.output.includes('successfully install the entire snapshot');
});
await heal();
if (process.argv.includes('--control')) await follower.restart();

// The leader now needs this follower for a majority.
await others.find((node) => node !== leader).kill();
let isCommitted = false;
for (const end = Date.now() + 30_000; !isCommitted && Date.now() < end; await sleep(100)) isCommitted = await append();
const error = /^java\.\S+Exception.*/m.exec(follower.output)?.[0] ?? 'no error';
const result = isCommitted ? 'committed a write' : 'committed nothing in 30 s';
verdict(!isCommitted, `after the slow syncs, two nodes of three ${result}; the follower has logged ${error}`);
process.exit(0);
