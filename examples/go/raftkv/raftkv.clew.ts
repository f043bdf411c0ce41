/**
 * Registers on hashicorp/raft whose leader answers reads from its memory. Needs Go, which fetches the modules.
 *
 * ```
 * npx clew fuzz ./examples/go/raftkv/raftkv.clew.ts
 * npx clew fuzz ./examples/go/raftkv/raftkv.clew.ts --set fixed=true
 * ```
 */

import { defineSystem, httpRequest, Refused, type Json } from 'clew/system';

export const system = defineSystem({
  name: 'raftkv',
  workloads: ['register'],
  recognizableValues: true,
  sizes: [3],
  port: 8080,
  // With a long timeout all clients would be waiting for a paused leader, and none would write to the next one.
  answersWithinS: 1,
  recoversWithinS: 15,
  run: ({ name, nodes, settings }) => ({
    command: [
      ...['go', 'run', '.', `-fixed=${(settings['fixed'] ?? settings['mended']) === true}`],
      ...[name, ...nodes.map((node) => `${node.name}=${node.host}`)],
    ],
  }),
  client({ nodes, index }) {
    let at = index;
    const host = (): string | undefined => nodes[at % nodes.length]?.host;
    async function ask(key: string, command: object): Promise<Json> {
      for (const last = at + nodes.length; at < last; at++) {
        const url = `http://${host() ?? ''}:8080/${key}`;
        const response = await httpRequest(url, { json: command, refusedStatuses: [421] }).catch((error: unknown) => {
          // Only a request that certainly had no effect may go to the next node.
          if (error instanceof Refused) return null;
          throw error;
        });
        if (response !== null) return response.json();
      }
      throw new Refused('no node leads');
    }
    return {
      read: (key) => ask(key, { f: 'read' }),
      write: (key, value) => ask(key, { f: 'write', value }),
      cas: async (key, from, value) => (await ask(key, { f: 'cas', from, value })) === true,
      host,
    };
  },
  status: async ({ host }) => (await httpRequest(`http://${host}:8080/status`)).json<Record<string, Json>>(),
});
