import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'two-exits',
  workloads: ['unique-ids'],
  sizes: [1],
  port: 8080,
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/two-exits.mjs`],
    env: { ERROR: settings['corrupts'] === true ? 'wrong checksum' : 'connection lost' },
  }),
  client: ({ host }) => ({ generate: async () => (await fetch(`http://${host}:8080`)).text() }),
});
