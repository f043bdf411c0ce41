// dragonboat 3.3.8. Mended in: none.
// Needs Go and strace. `--control` leaves out the second kill.
import { globSync } from 'node:fs';
import { leaderFirst, newCluster } from '../lists/cluster.mjs';
import { buildGo, killedAt } from '../programs.mjs';
import { until, verdict } from '../servers.mjs';

const nodes = await newCluster(buildGo(import.meta.dirname));
for (const node of nodes) node.start();
const [, follower] = await leaderFirst(nodes);
const [current] = globSync(`${follower.folder}/data/**/CURRENT`);

// Whether the old bytes at the end of a log look like a record is a matter of chance.
let round = 0;
do {
  // After some snapshots, Pebble overwrites an old log file. Commands get shorter, so old bytes remain at its end.
  for (let left = 90; left > 0; left--) await until(() => follower.request(`append/${'x'.repeat(10 * left)}/${round}`));
  await follower.kill();
  round++;
  if (process.argv.includes('--control')) continue;
  // Pebble has created its next log, and has not yet recorded that the last one was replayed.
  follower.start(killedAt('/rename', current));
  await until(async () => !follower.isRunning);
} while ((await follower.restart()) && round < 3);

const isUp = await follower.restart();
const error = /pebble: error when replaying WAL.*/.exec(follower.output)?.[0];
verdict(
  error !== undefined,
  `after the kills of round ${round}, ${isUp ? 'the node starts' : `each start fails: ${error ?? follower.output}`}`,
);
process.exit(0);
