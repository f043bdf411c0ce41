import { defineSystem, Refused } from 'clew/system';

const call = async ({ host }, path) =>
  (await (await fetch(`http://${host}:8080/${path}`)).json()) ?? Promise.reject(new Refused('not served here'));

export const system = defineSystem({
  name: 'standby',
  workloads: ['append'],
  sizes: [3],
  port: 8080,
  recoversWithinS: 1,
  settlesWithinS: 1,
  run: ({ index, settings }) => ({
    command: ['node', `${import.meta.dirname}/standby.mjs`, String(index), settings.bug ?? 'none'],
  }),
  client: (node) => ({ read: (key) => call(node, key), append: (key, element) => call(node, `${key}/${element}`) }),
});
