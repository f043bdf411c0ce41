/** Three servers that share nothing, so their reads are stale. Each logs a forbidden line at each write. */

import { defineSystem } from 'clew/system';

export const system = defineSystem({
  name: 'unreplicated',
  workloads: ['register'],
  sizes: [3],
  port: 8080,
  survives: ['kill'],
  forbiddenLogs: [/not replicated/],
  run: () => ({ command: ['node', `${import.meta.dirname}/unreplicated.mjs`] }),
  client({ host }) {
    const call = async (...words) => (await fetch(`http://${host}:8080/${words.join('/')}`)).json();
    return { read: (key) => call(key), write: (key, value) => call(key, value) };
  },
});
