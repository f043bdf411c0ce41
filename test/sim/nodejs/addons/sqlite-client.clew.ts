import { DatabaseSync } from 'node:sqlite';
import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'sqlite-client',
  workloads: ['unique-ids'],
  run: () => ({ command: ['node', `${import.meta.dirname}/idle.cjs`] }),
  ready: () => Promise.resolve(),
  client: () => ({
    generate: () => Promise.resolve(Number(new DatabaseSync(':memory:').prepare('select 42 as id').get()?.['id'])),
  }),
});
