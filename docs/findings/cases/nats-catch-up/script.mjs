// nats-server 2.14.10. Mended in: none.
// Needs `nats-server` 2.14 or later, or else Go.
import { setTimeout as sleep } from 'node:timers/promises';
import { until, verdict } from '../servers.mjs';
import { cutOff, leaderAt, servers } from '../nats/cluster.mjs';

const uncommitted = Number(process.argv[2] ?? 20);
/** Longer than two elections. */
const limitS = 20;
const named = (name) => servers.find((server) => server.name === name);
const isStoredBy = async ({ request }) => (await request('data.x', '')).seq > 0;

const old = named(await until(() => leaderAt(servers[0])));
const others = servers.filter((server) => server !== old);
await until(() => isStoredBy(old));

cutOff(old.name);
for (let i = 0; i < uncommitted; i++) {
  void isStoredBy(old);
  // Publishes that come together would share an entry of the log.
  await sleep(20);
}
for (let i = 0; i < uncommitted + 5; i++) await until(() => isStoredBy(others[0]));

const successor = await until(() => leaderAt(others[0]));
const third = others.find(({ name }) => name !== successor);
cutOff(successor);
const start = performance.now();
const waitedS = () => Math.round((performance.now() - start) / 1000);
while (!(await isStoredBy(third)) && waitedS() < 240) await sleep(200);
verdict(
  waitedS() > limitS,
  `two connected servers stored nothing for ${waitedS()} s; one had ${uncommitted} uncommitted entries`,
);
process.exit(0);
