/** The server of ../vault with a password that it prints, and with a folder that nodes share. */

import { defineSystem } from 'clew/system';
import { ask, get, put, swap } from '../vault/api.ts';

export const system = defineSystem({
  name: 'masked',
  workloads: ['register'],
  survives: ['kill', 'pause'],
  sizes: [1],
  consistency: 'linearizable',
  sharedFolders: ['.'],
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/server.mjs`, String(settings['reads'] ?? 'fresh')],
    env: { STORE_PASSWORD: process.env['STORE_PASSWORD'] ?? '' },
  }),
  afterEachStart: (node) => ask(node, 'unlock', { method: 'POST' }),
  ready: (node) => ask(node, 'health'),
  client: (node) => ({
    read: (key) => get(node, key),
    write: (key, value) => put(node, key, value),
    cas: (key, from, to) => swap(node, key, from, to),
  }),
});
