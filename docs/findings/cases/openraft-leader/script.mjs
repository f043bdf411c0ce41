// openraft 0.9.26. Mended in: none.
// Needs Rust and strace. With `--control`, the leader's syncs are fast.
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderFirst, newCluster } from '../lists/cluster.mjs';
import { buildRust, delayCalls } from '../programs.mjs';
import { proxy, until, verdict } from '../servers.mjs';

const program = buildRust('openraft', 'lists');
const syncMs = process.argv.includes('--control') ? 1 : 500;
/** As in the service. */
const snapshotTimeoutMs = 1000;

/** Returns the error with which the leader has stopped, if any. */
async function attempt() {
  let isolated;
  let onSnapshot = () => {};
  const nodes = await newCluster(program, {
    proxyOf: (address, index) =>
      proxy(address, (request) => {
        if (index !== isolated) return true;
        if (request.startsWith('{"Snapshot"')) onSnapshot();
        return false;
      }),
  });
  for (const node of nodes) node.start();
  const [, follower] = await leaderFirst(nodes);
  await until(async () => (await follower.request('status')).applied > 0);

  // The follower gets no requests. It raises its term in elections, and misses so much that it needs a snapshot.
  isolated = nodes.indexOf(follower);
  const others = nodes.filter((node) => node !== follower);
  for (let element = 0; element < 40; element++)
    await until(async () => (await leaderFirst(others))[0].request(`append/x/${element}`));
  await until(async () => (await follower.request('status')).role === 'candidate');
  const [leader] = await leaderFirst(others);
  const endDelay = delayCalls(leader.pid(), 'fdatasync', syncMs);
  await sleep(1000);

  // During the second write's sync, the first is acknowledged, the snapshot times out, and the partition ends.
  await Promise.race([new Promise((resolve) => (onSnapshot = resolve)), sleep(10_000)]);
  const healed = sleep(snapshotTimeoutMs).then(() => (isolated = undefined));
  await sleep(250);
  for (const element of [40, 41]) leader.request(`append/x/${element}`).catch(() => {});
  await healed;
  await sleep(3000);
  await endDelay();

  // The service exits if its status has a fatal error of openraft.
  await until(async () => !leader.isRunning || leader.request('status'));
  for (const node of nodes) await node.kill();
  return /replication channel closed/.exec(leader.output)?.[0];
}

// On a busy machine, an election may come in between.
const error = (await attempt()) ?? (await attempt()) ?? (await attempt());
verdict(error !== undefined, `when the partition ends, the leader ${error ? `stops: ${error}` : 'keeps running'}`);
process.exit(0);
