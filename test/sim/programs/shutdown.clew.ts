import { defineSystem } from 'clew/system';

const shell = ['/bin/bash', '-c', 'trap "sleep 0.3; exit 7" TERM; sleep 100 & wait'];

export const system = defineSystem({
  name: 'shutdown',
  workloads: ['register'],
  run: ({ settings: { program } }) => ({
    command: program === 'shell' ? shell : ['node', `${import.meta.dirname}/shutdown.mjs`, program as string],
  }),
  ready: () => Promise.resolve(),
  client: () => ({}),
});
