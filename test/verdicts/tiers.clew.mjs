import { defineSystem, Refused } from 'clew/system';

async function call({ host }, ...words) {
  const result = await (await fetch(`http://${host}:8080/${words.join('/')}`)).json();
  if (result === null) throw new Refused('no server leads');
  return result;
}

export const system = defineSystem({
  name: 'tiers',
  workloads: ['append', 'register'],
  sizes: [1],
  port: 8080,
  survives: ['partition', 'kill', 'pause', 'power'],
  claims: [],
  run: ({ name, role, settings }) => ({
    command: ['node', `${import.meta.dirname}/tiers.mjs`, role, name.at(-1), settings.bug ?? 'none'],
  }),
  roles: {
    store: { hasClients: false },
    server: {
      count: 2,
      hasClients: false,
      status: async (node) => ({ role: (await call(node, 'status')) ? 'leader' : 'follower' }),
    },
    proxy: {},
  },
  client: (node) => ({
    read: (key) => call(node, 'read', key).then((list) => (node.settings.registers ? (list.at(-1) ?? null) : list)),
    write: (key, value) => call(node, 'append', key, value),
    append: (key, value) => call(node, 'append', key, value),
  }),
});
