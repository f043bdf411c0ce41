/** `clew/workload`: a client for inherited operations. With `--set drops=true` it loses writes, which shows that it is used. */

import { defineWorkload, filter, type ClientHooks, type InheritedOperations } from 'clew/workload';
import { get, put } from './api.ts';

export const workload = defineWorkload({
  name: 'inherited',
  extends: 'register',
  settings: { drops: false },
  client(node, { drops }) {
    const hooks: ClientHooks = { host: () => node.host, final: ({ key }) => get(node, key) };
    return {
      ...hooks,
      async write({ key, input }) {
        if (!drops) await put(node, key, input);
      },
    };
  },
  generator: ({ base }) => filter<InheritedOperations['register']>(({ f }) => f !== 'cas', base),
});
