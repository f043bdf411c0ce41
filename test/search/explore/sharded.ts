/** Each node serves only the key that has its name. */

import type { System } from '../../../src/definitions/protocol.ts';

export const system: System = {
  name: 'sharded',
  description: 'refuses the keys of other nodes',
  workloads: [],
  survives: [],
  mutants: [],
  create: (env) => ({
    start: () => undefined,
    onTimer: () => undefined,
    onMessage: () => undefined,
    onSynced: () => undefined,
    onRequest: (id, { key }) =>
      env.reply(id, key === env.self ? { type: 'ok', value: null } : { type: 'fail', error: 'wrong shard' }),
    inspect: () => ({}),
  }),
};
