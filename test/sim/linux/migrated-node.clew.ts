import { defineSystem, postgres } from 'clew/system';
import { service } from '../../runner/check/races/polls.clew.ts';

const script = `${import.meta.dirname}/migrated-node.mjs`;

export const system = defineSystem({
  ...service,
  needs: { localhost: postgres() },
  prepare: ({ settings }) => [
    { command: ['node', script, 'migrate'], cwd: (settings['also'] as string | undefined) ?? '.' },
  ],
  run: () => ({ command: ['node', script] }),
  operations: { look: { call: ({ get }) => get('/') } },
});
