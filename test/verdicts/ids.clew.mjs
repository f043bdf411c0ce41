import { defineSystem, Refused } from 'clew/system';

const get = async ({ host }, path) => (await fetch(`http://${host}:8080/${path}`)).json();
const refuse = () => Promise.reject(new Refused('busy'));

export const system = defineSystem({
  name: 'ids',
  workloads: ['unique-ids'],
  sizes: [3],
  port: 8080,
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'monotonic-commits', 'one-leader-per-term'],
  survives: ['kill', 'clock'],
  excludedFaults: ['clock', 'refused'],
  faultCommands: { compact: { request: (node) => get(node, 'digest') }, refused: { request: refuse } },
  recoversWithinS: 1,
  settlesWithinS: 1,
  run: ({ index, settings, nodes }) => ({
    command: ['node', `${import.meta.dirname}/ids.mjs`, String(index), settings.bug ?? 'none', nodes[0].host],
  }),
  client: (node) => ({ generate: async () => (await get(node, 'id')) ?? refuse() }),
  status: (node) => get(node, 'status'),
  replicaDigest: (node) => get(node, 'digest'),
});
