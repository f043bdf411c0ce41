import { clientProgram } from '../../../src/cluster/servers/client-program.ts';
import { defineSystem } from '../../../src/definitions/define.ts';
import { client } from './client.ts';
import { withVariant } from './variants.ts';

const program = clientProgram({ command: ['node', `${import.meta.dirname}/client-program.ts`] });

export const system = defineSystem({
  name: 'store',
  workloads: ['feed', 'register', 'its-own'],
  survives: ['pause'],
  sizes: [1],
  port: 7000,
  settlesWithinS: 10,
  run: ({ settings: { bug = 'none' } }) => ({ command: ['node', `${import.meta.dirname}/server.ts`, bug as string] }),
  client: (node) => (node.settings['program'] === true ? program(node) : withVariant(client(node), node.settings)),
});
