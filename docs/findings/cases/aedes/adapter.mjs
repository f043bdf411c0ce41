import mqtt from 'mqtt';

export async function start({ name, needs: { broker }, done }) {
  // A session that outlives the connection, and the process.
  const client = mqtt.connect({ ...broker, clientId: name, clean: false });
  client.on('error', (error) => console.error(error.message));
  // mqtt.js acknowledges a message when this calls back.
  client.handleMessage = ({ payload }, next) => done(String(payload)).then(() => next(), next);
  await new Promise((resolve) =>
    client.on('connect', () => client.subscribe('news', { qos: 1 }, (error) => error || resolve())),
  );
  return { publish: (id) => client.publishAsync('news', id, { qos: 1 }) };
}
