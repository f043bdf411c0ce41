import { readFileSync } from 'node:fs';
import { defineSystem } from 'clew/system';

const script = `${import.meta.dirname}/daemon.cjs`;

export const system = defineSystem({
  name: 'daemon',
  workloads: ['unique-ids'],
  sizes: [1],
  port: 8080,
  survives: ['kill'],
  files: () => ({ 'daemon.cjs': readFileSync(script, 'utf8') }),
  run: ({ settings: { nodeInImage, flag } }) => ({
    command: [...(nodeInImage === undefined ? ['node', script] : [nodeInImage, 'daemon.cjs']), 'supervisor', flag],
    cwd: nodeInImage === undefined ? '.' : '/clew',
  }),
  client: ({ host }) => ({ generate: async () => (await fetch(`http://${host}:8080`)).json() }),
});
