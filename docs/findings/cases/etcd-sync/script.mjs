// etcd 3.7.5. Mended in: none.
// Needs root, and Go unless the variable ETCD names the program. With `--control` no sync fails.
import { setTimeout as sleep } from 'node:timers/promises';
import { etcdProgram, kill, newUrl, startMember } from '../etcd.mjs';
import { newFailingDisk, newFolder } from '../programs.mjs';
import { until, verdict } from '../servers.mjs';

const program = etcdProgram('3.7.5');
const disk = newFailingDisk();
const members = [];
for (const folder of [disk.folder, newFolder(), newFolder()])
  members.push({ name: `m${members.length}`, folder, client: await newUrl(), peer: await newUrl() });
const [a, b, c] = members;

const start = (member) => startMember(program, member, members);
const request = ({ client }, path, body) =>
  until(async () => {
    const options = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(2000) };
    const response = await fetch(`${client}/v3/kv/${path}`, options);
    return response.ok && response.json();
  });
const put = (member, key, bytes = 10) => request(member, 'put', { key: btoa(key), value: btoa('x'.repeat(bytes)) });

members.forEach(start);
process.prependListener('exit', () => members.forEach(kill));
await put(a, 'first');
await sleep(5000);

// The sync of a record that reaches into the next page fails, and `a` exits. It restarts on its page cache.
if (!process.argv.includes('--control')) disk.fail();
await put(b, 'large', 5000);
await Promise.race([a.exited, sleep(3000)]);
disk.heal();
await kill(a);
start(a);
await put(a, 'again');

// `a` and `b` sync these writes, without any error.
const writes = 20;
await kill(c);
for (let i = 0; i < writes; i++) await put(a, `key/${i}`);
await Promise.all([kill(a), kill(b)]);

disk.reboot();
[a, c].forEach(start);
const { count = 0 } = await request(c, 'range', { key: btoa('key/'), range_end: btoa('key0') });
verdict(count < writes, `a linearizable read returns ${count} of ${writes} acknowledged writes`);
process.exit(0);
