import { defineSystem, postgres, resultOf, type ModelFreeDefinition } from 'clew/system';

const sql = `
  create table polls (id text primary key);
  create table votes (number serial, poll text, at timestamptz default now(), receipt text default md5(random()::text));
  insert into polls values ('first');`;

export const service: Omit<ModelFreeDefinition, 'operations'> = {
  name: 'polls',
  sizes: [1],
  port: 8080,
  needs: { db: postgres({ sql }) },
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/polls.mjs`, (settings['mode'] as string | undefined) ?? 'careless'],
  }),
};

const poll = resultOf('open', 'id');

export const system = defineSystem({
  ...service,
  operations: {
    open: { call: ({ post }) => post('/open') },
    vote: { arguments: [poll], call: ({ post }, id: string) => post(`/vote/${id.toLowerCase()}`) },
    count: { arguments: [poll], call: ({ get }, id: string) => get(`/count/${id}`) },
  },
});
