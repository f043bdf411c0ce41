import { defineSystem, httpRequest } from '../../../../src/public/system.ts';

export const system = defineSystem({
  name: 'stamps',
  workloads: ['register'],
  sizes: [1],
  port: 8080,
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/server.mjs`],
    env: { CLOCK: settings['clock'] as string },
  }),
  client({ host }) {
    const send = async (json: object) => (await httpRequest(`http://${host}:8080/`, { method: 'POST', json })).json();
    return { read: (key) => send({ key }), write: (key, value) => send({ key, value }) };
  },
});
