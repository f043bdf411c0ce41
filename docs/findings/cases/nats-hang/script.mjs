// nats-server 2.15.3. Mended in: none.
// Needs `nats-server` 2.14 or later, or else Go, and the right to attach strace, which only delays a write.
// With `--control` a write to the Raft log hangs instead.
import { globSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderAt, servers } from '../nats/cluster.mjs';
import { folder } from '../nats/server.mjs';
import { delayCalls } from '../programs.mjs';
import { until, verdict } from '../servers.mjs';

/** Longer than four elections. */
const limitS = 40;
const isStoredBy = async ({ request }) => (await request('data.x', '')).seq > 0;

const name = await until(() => leaderAt(servers[0]));
const leader = servers.find((server) => server.name === name);
const follower = servers.find((server) => server !== leader);
await until(() => isStoredBy(follower));

const store = process.argv.includes('--control') ? '$SYS/_js_/S-*' : '$G/streams/data';
const [file] = globSync(`${folder}/${name}/jetstream/${store}/msgs/*.blk`);
const heal = delayCalls(leader.pid, 'pwrite64', 100_000, file);
await until(async () => !(await isStoredBy(follower)));

const start = performance.now();
const waitedS = () => Math.round((performance.now() - start) / 1000);
while (!(await isStoredBy(follower)) && waitedS() < limitS) await sleep(200);
verdict(waitedS() >= limitS, `while one write of the leader hung, no publish was acknowledged for ${waitedS()} s`);
await heal();
process.exit(0);
