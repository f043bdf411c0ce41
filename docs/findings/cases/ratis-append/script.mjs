// Apache Ratis 3.3.0. Mended in: none.
// Needs a JDK and Maven. `--control` lets the delayed thread go on before the failover.
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderOf, newCluster, startAll } from '../java-lists/cluster.mjs';
import { frequentSnapshots, timeouts } from '../ratis/properties.mjs';
import { freePort, host, until, verdict } from '../servers.mjs';

const [follower, ...others] = await newCluster('ratis', { ...timeouts, ...frequentSnapshots });
await startAll(...others);
await leaderOf(...others);
const address = `${host}:${await freePort()}`;
await follower.restart([
  'env',
  `JAVA_TOOL_OPTIONS=-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=${address}`,
]);
const leader = await leaderOf(...others);
await until(() => follower.request('query/k').then(() => true));

const jdb = spawn('jdb', ['-attach', address]);
process.on('exit', () => jdb.kill());
let output = '';
jdb.stdout.on('data', (data) => (output += data));
const untilPrinted = (text) => until(async () => output.includes(text));
const debug = (command, response) => (jdb.stdin.write(`${command}\n`), untilPrinted(response));

// One thread of the follower is delayed between the check of a request and the append of its entry.
const method = 'org.apache.ratis.server.impl.ServerImplUtils$NavigableIndices.append';
await debug(`stop thread in ${method}`, 'Set breakpoint');
await leader.request('append/k/0');
await untilPrinted('Breakpoint hit');
await debug(`clear ${method}`, 'Removed');
const resume = () => debug('resume', 'resumed');
const isControl = process.argv.includes('--control');
if (isControl) await resume();

// The next leader sends that entry again, and the follower purges it after a snapshot.
await leader.kill();
const successor = await leaderOf(...others, follower);
for (let element = 1; element <= 60; element++) await successor.request(`append/k/${element}`);
if (!isControl) await resume();
await sleep(1_000);

const appendAt = (node) =>
  node.request('append/k/61').then(
    () => true,
    () => false,
  );
let isCommitted = false;
for (const end = Date.now() + 20_000; !isCommitted && Date.now() < end; await sleep(100))
  isCommitted = await appendAt(successor);
const errors = follower.output.match(/(?<=appendEntries\* failed.*\n).*/g) ?? [];
verdict(
  !isCommitted && errors.length > 1,
  `after one delayed request, the follower failed ${errors.length} appends; the last error is ${errors.at(-1) ?? 'none'}`,
);
process.exit(0);
