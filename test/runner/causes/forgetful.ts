/** A register on one node, which keeps its values only in memory. It drops the value that the setting `losesValue` names. */

import type { Json, System } from '../../../src/definitions/protocol.ts';

export const system: System = {
  name: 'forgetful',
  description: 'forgets its values in a crash',
  workloads: ['register'],
  survives: ['kill', 'clock'],
  sizes: [1],
  invariants: [],
  mutants: [],
  create(env, settings = {}) {
    const values = new Map<string | undefined, Json>();
    return {
      start: () => undefined,
      onRequest(id, { f, key, value = null }) {
        if (f === 'write' && value !== settings['losesValue']) values.set(key, value);
        env.reply(id, { type: 'ok', value: f === 'write' ? value : (values.get(key) ?? null) });
      },
      onMessage: () => undefined,
      onTimer: () => undefined,
      onSynced: () => undefined,
    };
  },
};
