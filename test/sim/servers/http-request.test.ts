// @module-tag long

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { runDefinition } from '../../verdicts/run-cell.ts';

const folder = temporaryFolder('http-request');

const server = `import { createServer } from 'node:http';
createServer(({ url, socket }, response) => {
  if (url === '/lost') socket.destroy();
  else if (url !== '/silent') response.writeHead(Number(url.slice(1))).end('7');
}).listen(8080);`;

const definition = `import { defineSystem, httpRequest } from 'clew/system';
import { defineWorkload, update } from 'clew/workload';
const options = { expectedStatuses: [404], refusedStatuses: [421], timeoutS: 1 };
const targets = ['8080/200', '8080/404', '8080/421', '8080/500', '8080/lost', '8080/silent', '8081/200'];
const workload = defineWorkload({
  name: 'targets',
  operations: { send: update() },
  client: ({ host }) => ({ send: async ({ input }) => (await httpRequest('http://' + host + ':' + input, options)).json() }),
  generator: ({ call }) => targets.map((input) => call.send({ input })),
  checkers: { none: () => [] },
});
export const system = defineSystem({
  name: 'statuses',
  sizes: [1],
  workloads: [workload],
  run: () => ({ command: ['node', 'server.mjs'], cwd: '.' }),
  ready: ({ host }) => httpRequest('http://' + host + ':8080/200'),
});`;

it('httpRequest gives the same outcomes in the simulator as on a real network', async () => {
  writeFileSync(join(folder, 'server.mjs'), server);
  writeFileSync(join(folder, 'statuses.mjs'), definition);
  const { outcome } = await runDefinition(join(folder, 'statuses.mjs'), { faults: ['none'], concurrency: 1 });
  const completions = outcome.history.filter(({ f, type }) => f === 'send' && type !== 'invoke');
  expect(completions.map(({ type, value, error }) => [type, error ?? value])).toEqual([
    ['ok', 7],
    ['ok', 7],
    ['fail', '421 7'],
    ['info', 'n1: 500 7'],
    ['info', 'n1: socket hang up'],
    ['info', 'n1: no response within 1 s'],
    ['fail', expect.stringMatching(/^connection refused \(connect ECONNREFUSED [\d.]+:8081\)$/)],
  ]);
});
