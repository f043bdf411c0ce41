/**
 * The definition of `server.ts` and `protocol-server.ts`. The setting `workload` selects the server and the methods, and
 * `bug` puts a mistake into them.
 */

import { defineSystem } from '../../../src/public/system.ts';
import { workloads } from '../../../src/workloads/index.ts';
import { methodsFor, open, protocols, type Methods } from './client.ts';

const typeError = (): never => {
  throw new TypeError('token.trim is not a function');
};
let acquired = 0;

const bugs: Readonly<Record<string, (right: Methods) => Methods>> = {
  'no-renew': () => ({ renew: undefined }),
  'no-token': () => ({ acquire: () => undefined }),
  'false-for-refusal': () => ({ release: () => false }),
  'always-throws': () => ({ write: typeError }),
  'throws-later': ({ acquire = typeError }) => ({
    acquire: async (...given) => {
      if (++acquired <= 3) return acquire(...given);
      await new Promise((resolve) => setTimeout(resolve, 1900));
      return typeError();
    },
  }),
  'no-client': typeError,
};

export const system = defineSystem({
  name: 'correct',
  workloads: workloads.map(({ name }) => name).filter((name) => name !== 'test-commands'),
  sizes: [1],
  port: 7000,
  answersWithinS: 2,
  recoversWithinS: 60,
  run({ name, nodes, settings }) {
    const protocol = protocols.get(settings['workload']);
    if (protocol === undefined) return { command: ['node', `${import.meta.dirname}/server.ts`] };
    const peers = nodes.map((node) => node.name).filter((peer) => peer !== name);
    return { command: ['node', `${import.meta.dirname}/protocol-server.ts`, protocol, name, ...peers] };
  },
  async time(node) {
    (await open(node)).close();
    return Date.now();
  },
  async client(node) {
    const { workload, bug } = node.settings;
    const { call, close } = await open(node);
    const right = methodsFor(workload, call);
    return { ...right, ...(typeof bug === 'string' ? bugs[bug]?.(right) : {}), close };
  },
});
