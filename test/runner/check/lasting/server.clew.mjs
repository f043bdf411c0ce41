import { defineSystem, Refused } from 'clew/system';

export const system = defineSystem({
  name: 'lasting',
  sizes: [1],
  workloads: ['register'],
  port: 8080,
  recoversWithinS: 1,
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/server.mjs`, String(settings.refusesAt), String(settings.crashesAt)],
  }),
  client({ host }) {
    const call = async (...path) => {
      const response = await fetch(`http://${host}:8080/${path.join('/')}`);
      const value = await response.json();
      if (!response.ok) throw new Refused('read-only');
      return value;
    };
    return { read: (key) => call(key), write: (key, value) => call(key, value) };
  },
});
