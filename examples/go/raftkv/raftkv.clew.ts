/**
 * Registers on hashicorp/raft whose leader answers reads from its memory. Needs Go, which fetches the modules.
 *
 * ```
 * npx clew fuzz ./examples/go/raftkv/raftkv.clew.ts
 * npx clew fuzz ./examples/go/raftkv/raftkv.clew.ts --set fixed=true
 * ```
 */

import { defineSystem, Refused, type Json } from 'clew/system';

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
        const answer = await fetch(`http://${host() ?? ''}:8080/${key}`, {
          method: 'POST',
          body: JSON.stringify(command),
        });
        const text = await answer.text();
        if (answer.ok) return JSON.parse(text) as Json;
        if (answer.status !== 421) throw new Error(text);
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
  status: async ({ host }) => (await (await fetch(`http://${host}:8080/status`)).json()) as Record<string, Json>,
});
