import { defineSystem } from '../../../../src/public/system.ts';

export const system = defineSystem({
  name: 'journal',
  workloads: ['register'],
  survives: ['kill', 'partition'],
  port: 8080,
  run: ({ host, nodes, settings }) => ({
    command: [
      'node',
      `${import.meta.dirname}/journal.mjs`,
      settings.edit ?? 'none',
      ...nodes.map((node) => node.host).filter((other) => other !== host),
    ],
  }),
  client({ host }) {
    const call = async (path) => (await fetch(`http://${host}:8080${path}`)).json();
    return { read: () => call('/read'), write: (_key, value) => call(`/write/${value}`) };
  },
});
