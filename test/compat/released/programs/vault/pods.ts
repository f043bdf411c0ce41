/** A definition and the options for Kubernetes. They only have to type-check. */

import type { ClewConfig } from 'clew/config';
import { faultScript } from 'clew/fault';
import { defineSystem } from 'clew/system';
import { ask, get, put } from './api.ts';

const isolated = faultScript({
  name: 'lost-leader',
  steps: [{ start: 'api-server:leader' }, { waitS: 20 }, { stop: 'all' }, { start: 'delete-pod', at: 'follower', forS: 5 }],
});

export const system = defineSystem({
  name: 'pods',
  workloads: ['register'],
  survives: ['partition', 'kill', 'delete-pod', 'api-server', 'operator', isolated],
  reset: ([node]) => ask(node, 'clear', { method: 'POST' }),
  client: (node) => ({ read: (key) => get(node, key), write: (key, value) => put(node, key, value), host: () => node.host }),
});

export const config: ClewConfig = {
  requireChecks: ['all', '-fault:clock'],
  test: {
    context: 'kind-kind',
    namespace: 'clew-test',
    selector: 'app=vault',
    container: 'server',
    agentImage: 'clew-agent:local',
    operatorSelector: 'app=operator',
    operatorNamespace: 'operators',
  },
};
