import { defineSystem, postgres } from 'clew/system';
import { service } from './polls.clew.ts';

const sql = `
  create sequence blocks increment 50;
  create sequence tens increment 10;
  create table tickets (number int default nextval('tens'));`;

export const system = defineSystem({
  ...service,
  needs: { db: postgres({ sql }) },
  operations: { draw: { call: ({ post }) => post('/draw') } },
});
