/** A server that needs a step after every start. With `--set reads=stale`, it serves old values. */

import { defineSystem } from 'clew/system';
import { ask, get, put, swap } from './api.ts';

export const system = defineSystem({
  name: 'vault',
  workloads: ['register'],
  survives: ['kill', 'pause'],
  sizes: [1],
  consistency: 'linearizable',
  run: ({ settings }) => ({ command: ['node', `${import.meta.dirname}/server.mjs`, String(settings['reads'] ?? 'fresh')] }),
  afterEachStart: (node) => ask(node, 'unlock', { method: 'POST' }),
  ready: (node) => ask(node, 'health'),
  client: (node) => ({
    read: (key) => get(node, key),
    write: (key, value) => put(node, key, value),
    cas: (key, from, to) => swap(node, key, from, to),
  }),
});
