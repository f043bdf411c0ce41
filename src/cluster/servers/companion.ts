/**
 * A protocol that does nothing. Its host runs as a sidecar in each server's network namespace, and pings the other
 * sidecars. This shows that a partition has taken effect, independently of the servers.
 */

import type { System } from '../../definitions/protocol.ts';

const nothing = (): undefined => undefined;

export const system: System = {
  name: 'companion',
  description: 'hears its peers',
  workloads: [],
  survives: [],
  mutants: [],
  create: (env) => ({
    start: nothing,
    onMessage: nothing,
    onTimer: nothing,
    onSynced: nothing,
    onRequest(id) {
      env.reply(id, { type: 'fail', error: 'takes no requests' });
    },
  }),
};
