import { closeSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import mqtt from 'mqtt';
import writeFileAtomic from 'write-file-atomic';

/** With QoS 2 a subscriber answers for a message from its PUBREC on, so it has to keep the message on disk. */
class DiskStore extends mqtt.Store {
  constructor(path) {
    super({ clean: false });
    this.path = path;
    for (const packet of existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : []) super.put(packet);
  }
  put(packet, stored) {
    super.put({ ...packet, payload: String(packet.payload) });
    writeFileAtomic.sync(this.path, JSON.stringify([...this._inflights.values()]));
    const folder = openSync(dirname(this.path));
    fsyncSync(folder);
    closeSync(folder);
    stored();
  }
}

export async function start({ name, needs: { broker }, directory, settings: { qos = 1 }, done }) {
  // A session that outlives the connection, and the process.
  const client = mqtt.connect({
    ...broker,
    clientId: name,
    clean: false,
    incomingStore: new DiskStore(`${directory}/incoming`),
  });
  client.on('error', (error) => console.error(error.message));
  // mqtt.js acknowledges a message when this calls back.
  client.handleMessage = ({ payload }, next) => done(String(payload)).then(() => next(), next);
  await new Promise((resolve) =>
    client.on('connect', () => client.subscribe('news', { qos }, (error) => error || resolve())),
  );
  return { publish: (id) => client.publishAsync('news', id, { qos }) };
}
