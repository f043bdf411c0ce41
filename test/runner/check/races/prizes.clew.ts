import { defineSystem, postgres } from 'clew/system';
import { service } from './polls.clew.ts';

export const system = defineSystem({
  ...service,
  needs: { db: postgres({ sql: 'create sequence tickets; create table prizes (name text primary key, ticket int)' }) },
  operations: { award: { call: ({ post }) => post('/award') } },
});
