/** Three nodes that hand out ids, and of which one gets stuck: it refuses calls, and lags. */

import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { defineSystem } from '../../../src/definitions/define.ts';
import type { ServerNode } from '../../../src/definitions/server.ts';

async function stateOf({ host }: ServerNode) {
  return (await json(connect(8080, host))) as { role: string; problem: string | null };
}

export const system = defineSystem({
  name: 'stuck-cluster',
  workloads: ['unique-ids'],
  sizes: [3],
  survives: ['kill'],
  claims: ['replicas-agree'],
  recoversWithinS: 5,
  settlesWithinS: 5,
  everyNodeRecovers: true,
  port: 8080,
  run: ({ name }) => ({
    command: ['node', `${import.meta.dirname}/stuck-server.mjs`, name],
  }),
  async status(node) {
    const { role, problem } = await stateOf(node);
    return { role, applied: problem === null ? 1 : 0 };
  },
  client: (node) => ({
    async generate() {
      const { problem } = await stateOf(node);
      if (problem !== null) throw new Error(problem);
      return Math.random();
    },
  }),
});
