// aedes 1.2.0 with aedes-persistence-redis 12.0.0. Mended in: none.
// The broker is killed at the moment at which it sends Redis a certain command, and starts again.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import mqtt from 'mqtt';
import { freePort, host, proxy, startRedis, verdict } from '../servers.mjs';

async function lose(qos, command, when) {
  const port = await freePort();
  let [broker, deadly] = [null, null];
  const redis = await proxy(await startRedis(), async (text) => {
    if (!deadly?.test(text)) return true;
    deadly = null;
    broker.kill('SIGKILL');
    await once(broker, 'exit');
    start();
    return false;
  });
  const start = () =>
    (broker = spawn(process.execPath, [`${import.meta.dirname}/broker.mjs`, host, redis.port, port, host]));
  process.on('exit', () => broker.kill('SIGKILL'));
  start();
  const [publisher, subscriber] = ['publisher', 'subscriber'].map((clientId) =>
    mqtt.connect({ host, port, clientId, clean: false, reconnectPeriod: 200 }).on('error', () => {}),
  );
  const next = (client, event) => new Promise((resolve) => client.once(event, resolve));
  await Promise.all([next(publisher, 'connect'), next(subscriber, 'connect')]);
  await subscriber.subscribeAsync('news', { qos });
  const got = [];
  subscriber.on('message', (_topic, payload) => got.push(String(payload)));

  deadly = command;
  const back = Promise.all([next(publisher, 'connect'), next(subscriber, 'connect')]);
  await publisher.publishAsync('news', 'one', { qos });
  await back;
  await publisher.publishAsync('news', 'two', { qos });
  while (!got.includes('two')) await sleep(50);
  await sleep(3000);
  verdict(
    !got.includes('one'),
    `QoS ${qos}, killed ${when}: one and two are acknowledged, and the subscriber got ${got.join(' and ')}`,
  );
}

await lose(1, /mset\r\n\$\d+\r\npacket:/i, 'before it stores the message');
await lose(2, /mset\r\n\$\d+\r\npacket:/i, 'after it has stored the id, and before the message');
await lose(2, /\nset\r\n\$\d+\r\noutgoing:/i, 'before it stores the PUBREL for the subscriber');
process.exit();
