/** Shell scripts with two roles. The keeper draws an id in `prepare`, and the reader copies it. Each prints it at every start. */

import { defineSystem } from '../../../src/definitions/define.ts';

const sh = (script: string) => ({ command: ['sh', '-ec', script] });

export const system = defineSystem({
  name: 'shells',
  workloads: ['register'],
  sizes: [1],
  survives: ['power'],
  files: () => ({ greeting: 'id' }),
  ready: () => Promise.resolve(),
  run: ({ settings: { tool = ':' } }) => sh(`${tool as string}; read id < id; echo "$id"; sleep 1000`),
  roles: {
    keeper: {
      hasClients: false,
      prepare: ({ settings: { folder = '.' } }) => [
        sh(`echo $(cat greeting) $(od -An -N4 /dev/urandom) > ${folder as string}/drawn`),
        sh(`ln ${folder as string}/drawn id`),
      ],
    },
    reader: { prepare: () => [sh('cp ../keeper1/id id || echo none > id')] },
  },
  client: () => ({ read: () => Promise.resolve(null), write: () => Promise.resolve() }),
});
