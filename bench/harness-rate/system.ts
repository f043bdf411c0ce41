import type { ServerSystem } from '../../src/definitions/server.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { port, registerClient, serverCommand } from './client.ts';

export const system: ServerSystem = defineSystem({
  name: 'harness-rate',
  sizes: [1],
  workloads: ['register'],
  port,
  run: ({ host }) => ({ command: serverCommand(host) }),
  client: ({ host }) => registerClient(host),
});
