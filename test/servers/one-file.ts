/** A server that keeps its data in the file that `DATA` or the setting `data` names. It also has to read `SEED`. */

import { defineSystem, httpRequest } from '../../src/public/system.ts';

const server = `const { DATA, SEED } = process.env;
const values = { ...JSON.parse(fs.readFileSync(SEED)), ...JSON.parse(fs.readFileSync(DATA)) };
const save = () => {
  fs.writeFileSync(DATA + '.new', JSON.stringify(values));
  fs.renameSync(DATA + '.new', DATA);
};
save();
http.createServer(async (request, response) => {
  const body = await require('node:stream/consumers').text(request);
  if (request.method === 'PUT') values[request.url] = body;
  save();
  response.end(values[request.url] ?? 'null');
}).listen(8080);`;

export const system = defineSystem({
  name: 'one-file',
  sizes: [1],
  run: ({ settings: { data } }) => ({
    command: [process.execPath, '-e', server],
    env: typeof data === 'string' ? { DATA: data } : {},
  }),
  port: 8080,
  workloads: ['register'],
  client: ({ host }) => ({
    read: async (key) => (await httpRequest(`http://${host}:8080/keys/${key}`)).json<number | null>(),
    write: (key, value) => httpRequest(`http://${host}:8080/keys/${key}`, { method: 'PUT', json: value }),
  }),
});
