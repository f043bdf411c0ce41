// @nats-io/kv 3.4.0. Mended in: none.
// Needs `nats-server` 2.14 or later, or else Go.
import { setTimeout as sleep } from 'node:timers/promises';
import { Kvm } from '@nats-io/kv';
import { connect } from '@nats-io/transport-node';
import { folder, startServer } from '../nats/server.mjs';
import { freePort, host, proxy, until, verdict } from '../servers.mjs';

const port = await freePort();
startServer('-js', '-a', host, '-p', port, '-sd', folder);
const writer = await until(async () => new Kvm(await connect({ port })).create('b'));

let toReader;
const detour = await proxy({ host, port }, (_text, socket) => (toReader = socket));
const reader = await new Kvm(await connect({ port: detour.port })).open('b');
const entries = await reader.watch();
const seen = [];
void (async () => {
  for await (const entry of entries) seen.push(entry.string());
  seen.push('the end');
})();
await writer.put('k', 'old');
// The client reconnects at once if its last attempt was more than 2 s ago.
await sleep(3000);

// The server sends the update into a connection that then breaks.
toReader.write = () => true;
await writer.put('k', 'new');
await sleep(500);
toReader.destroy();

await sleep(90_000);
const late = seen.join();
const value = (await reader.get('k')).string();
await writer.put('other', 'later');
await sleep(2000);
verdict(
  late === 'old',
  `after 90 s, get returns "${value}" and the watch has [${late}]; after another update, [${seen}]`,
);
process.exit();
