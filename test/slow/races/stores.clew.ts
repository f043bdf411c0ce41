import { defineSystem, mongodb, postgres, redis } from 'clew/system';

const sql = `
  create table items (id int generated always as identity, name text, size int generated always as (length(name)) stored);
  insert into items (name) values ('it''s "a\\b"');`;

export const system = defineSystem({
  name: 'stores',
  sizes: [1],
  port: 8080,
  needs: { db: postgres({ user: 'shop', database: 'shop', sql }), redis: redis(), mongo: mongodb() },
  run: () => ({ command: ['node', `${import.meta.dirname}/stores.mjs`] }),
  operations: { add: { call: ({ post }) => post('/') }, lock: { call: ({ post }) => post('/lock') } },
});
