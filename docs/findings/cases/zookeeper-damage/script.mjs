// ZooKeeper 3.9.6. Mended in: none.
// Needs Java and Maven. With `--control` no bit flips.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { verdict } from '../servers.mjs';
import { newEnsemble, startAll } from '../zookeeper/ensemble.mjs';

const [a, b, c] = await newEnsemble();
await startAll(a, b);
assert(await (await a.session()).create('/first'));
await Promise.all([a.kill(), b.kill()]);

// A leader keeps 500 transactions for followers that lag, so `a` catches up with a snapshot.
const paths = Array.from({ length: 600 }, (_, index) => `/${index}`);
await startAll(b, c);
const writer = await b.session();
for (const path of paths) assert(await writer.create(path));
await startAll(a);
const [, snapshot] = /Getting a snapshot from leader[^]*Snapshotting: \w+ to (\S+)/.exec(a.log);
assert(await (await a.session()).create('/later'));
await sleep(1000);
await a.kill();

const bytes = readFileSync(snapshot);
if (!process.argv.includes('--control')) bytes[bytes.length >> 1] ^= 1;
writeFileSync(snapshot, bytes);
await startAll(a);

const { exists } = await a.session();
assert(await exists('/later'));
let missing = 0;
for (const path of paths) if (!(await exists(path))) missing++;
verdict(missing > 0, `the server lacks ${missing} of ${paths.length} acknowledged znodes, and has a later one`);
process.exit(0);
