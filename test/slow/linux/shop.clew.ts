import { defineSystem, mysql } from 'clew/system';

const sql = String.raw`
  create table counters (name varchar(20) primary key, count int);
  create table items (id int auto_increment primary key, name text, size int as (length(name)) stored, code blob);
  delimiter //
  create procedure fill() begin
    insert into counters values ('sold', 0);
    insert into items (name, code) values ('it''s "a\\b"', x'00ff');
  end //
  delimiter ;
  call fill();`;

export const system = defineSystem({
  name: 'shop',
  sizes: [1],
  port: 8080,
  needs: { db: mysql({ database: 'shop', sql }) },
  run: () => ({ command: ['node', `${import.meta.dirname}/shop.mjs`] }),
  operations: { sell: { call: ({ post }) => post('/sales') }, add: { call: ({ post }) => post('/items') } },
});
