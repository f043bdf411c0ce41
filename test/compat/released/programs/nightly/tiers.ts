/** `clew/system`: a role with its own `setup`, an atomic status, and terms in the log. `--set mistake=term` logs one that falls. */

import assert from 'node:assert/strict';
import { defineSystem, type Role } from 'clew/system';
import { system as plain } from '../server.ts';

let formed: readonly string[] = [];
const spare: Role = {
  count: 2,
  hasClients: false,
  setup: async (nodes) => (formed = nodes.map(({ name }) => name)),
  status: async () => ({ term: 2, applied: 0, digest: 'empty', atomic: true, members: [['spare1'], ['spare1', 'spare2']] }),
};

export const system = defineSystem({
  name: 'tiers',
  workloads: ['register'],
  sizes: [1],
  survives: ['kill', 'pause', 'partition'],
  port: 8080,
  settingNames: ['mistake'],
  claims: ['monotonic-terms'],
  logStatus: [/^term (?<term>\d+)/],
  files: ({ settings }) => ({ 'name.txt': settings['mistake'] === 'term' ? '\nterm 1' : '' }),
  run: () => ({ command: ['node', `${import.meta.dirname}/../server.mjs`, 'term 2'] }),
  client: plain.client,
  roles: { spare, store: {} },
  setup: async () => assert.deepEqual(formed, ['spare1', 'spare2']),
});
