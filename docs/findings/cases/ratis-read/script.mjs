// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK and Maven. `--control` leaves out the read before the pause.
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderOf, newCluster, startAll } from '../java-lists/cluster.mjs';
import { timeouts } from '../ratis/properties.mjs';
import { verdict } from '../servers.mjs';

const nodes = await newCluster('ratis', timeouts);
await startAll(...nodes);

async function readAtDeposedLeader(key) {
  const leader = await leaderOf(...nodes);
  await leader.request(`append/${key}/1`);
  // Ratis also logs its commit index, which raises that index once more.
  await sleep(300);
  if (!process.argv.includes('--control')) await leader.request(`query/${key}`);

  leader.signal('SIGSTOP');
  const successor = await leaderOf(...nodes.filter((node) => node !== leader));
  await successor.request(`append/${key}/2`);
  const read = leader.request(`query/${key}`).catch(() => null);
  await sleep(100);
  leader.signal('SIGCONT');
  return read;
}

// The read races with the threads that make the old leader step down.
let attempts = 0;
let isStale = false;
while (!isStale && attempts < 30) isStale = (await readAtDeposedLeader(`k${++attempts}`))?.includes(2) === false;
verdict(isStale, `in ${attempts} failovers, ${isStale ? 'a' : 'no'} linearizable read missed an acknowledged write`);
process.exit(0);
