/**
 * A separate control process: starts a cluster, cuts a link, and prints whether the cut was observed, and why it needed
 * a relay.
 */

import { probeCluster } from './probe-cluster.ts';
import { probedEngine } from './probed-engine.ts';

const cluster = probeCluster(process.argv[2] ?? '', 2);
const { faults, clock } = cluster;
const silentMs = async (): Promise<number> => (await faults.observe('n2'))?.heardMs['n1'] ?? Infinity;
const until = async (holds: () => Promise<boolean>): Promise<boolean> => {
  const deadline = clock.now() + 20_000;
  while (clock.now() < deadline) {
    if (await holds()) return true;
    await clock.sleep(20);
  }
  return false;
};
try {
  await cluster.start();
  const talks = await until(async () => (await silentMs()) < 400);
  await faults.cut([['n1', 'n2']]);
  const isCut = await until(async () => (await silentMs()) > 1_000);
  process.stdout.write(JSON.stringify({ apart: probedEngine.features.addresses, talks, isCut }));
} finally {
  await cluster.stop();
}
