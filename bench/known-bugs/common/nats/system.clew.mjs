import { defineSystem } from 'clew/system';
import { system as nats, open, stream } from './node_modules/clew/systems/servers/nats.ts';
import { untilSuccess } from './node_modules/clew/systems/servers/until.ts';

async function request(connection, verb, body) {
  const response = (await connection.request(`$JS.API.STREAM.${verb}.${stream}`, body, { timeout: 2000 })).json();
  if (response.error !== undefined) throw new Error(response.error.description);
  return response;
}

/** Clew's own definition of NATS, with the installed program. The stream keeps one value for each key, as a bucket does. */
export const system = defineSystem({
  ...nats,
  variations: {},
  run: () => ({ command: [`${import.meta.dirname}/env/bin/nats-server`, '-c', 'nats.conf'] }),
  async setup(nodes) {
    await nats.setup(nodes);
    const connection = await open(nodes[0]);
    await untilSuccess(async () => {
      const { config } = await request(connection, 'INFO', '');
      await request(connection, 'UPDATE', JSON.stringify({ ...config, max_msgs_per_subject: 1 }));
    });
    await connection.close();
  },
});
