// openraft 0.9.26. Mended in: none.
// Needs Rust and strace. With `--control`, the log store puts a purge off until the snapshot is durable.
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderFirst, newCluster } from '../lists/cluster.mjs';
import { buildRust } from '../programs.mjs';
import { until, verdict } from '../servers.mjs';

const env = { WORKAROUNDS: process.argv.includes('--control') ? 'purge' : '' };
const nodes = await newCluster(buildRust('openraft', 'lists'), { env });
for (const node of nodes) node.start();
const [, follower] = await leaderFirst(nodes);
await until(async () => (await follower.request('status')).applied > 0);

// The follower misses so much that it needs a snapshot.
await follower.kill();
const others = nodes.filter((node) => node !== follower);
for (let element = 0; element < 40; element++)
  await until(async () => (await leaderFirst(others))[0].request(`append/x/${element}`));
await until(async () => others.every(({ output }) => output.includes('Purge')));

// Syncing the snapshot takes long, as it does for a large one. The follower is killed meanwhile.
follower.start(['strace', '-f', '-qq', '-P', `${follower.folder}/snapshot.new`, '-e', 'inject=fsync:delay_enter=60s']);
await until(async () => follower.output.includes('installing the snapshot'));
await sleep(1000);

const isUp = (await follower.restart()) || (await follower.restart());
const error = /Failed to get log entries.*?got .*?\)/.exec(follower.output)?.[0];
verdict(
  error !== undefined,
  `after a kill while it installed a snapshot, ${isUp ? 'the follower starts' : `each start fails: ${error ?? follower.output}`}`,
);
process.exit(0);
