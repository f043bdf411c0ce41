import { defineSystem } from 'clew/system';
import { service } from '../../runner/check/races/polls.clew.ts';

/** Not the wrapper in /usr/bin, which is a slow Perl script. */
const psql = '$(ls /usr/lib/postgresql/*/bin/psql | head -1)';
const migration = `${psql} -h db -U postgres -Atc "insert into votes (poll) values ('first') returning receipt"`;
const nextNumber = `${psql} -h db -U postgres -Atc "select 'next ' || nextval('votes_number_seq')"`;

export const system = defineSystem({
  ...service,
  prepare: ({ settings }) => [
    { command: ['sh', '-ec', `${migration}; ${(settings['also'] as string | undefined) ?? ''}`], cwd: '.' },
  ],
  afterStart: () => [{ command: ['sh', '-ec', nextNumber] }],
  operations: { count: { call: ({ get }) => get('/count/first') } },
});
