import { defineSystem, postgres } from 'clew/system';
import { service } from './polls.clew.ts';

export const system = defineSystem({
  ...service,
  needs: { db: postgres({ sql: 'create table likes (count int); insert into likes values (0)' }) },
  operations: { like: { call: ({ post }) => post('/like') }, save: { call: ({ post }) => post('/save') } },
});
