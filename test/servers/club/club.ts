/**
 * Servers with membership changes that need nothing installed. Nodes join through a request, and leave through a
 * program. With `rules=strict` no node may leave. With `in-person` a node has to run for its join, and is not told that it has left.
 */

import { join } from 'node:path';
import { defineSystem, Refused, type ServerNode } from 'clew/system';
import type { Json } from 'clew/system';

const script = (name: string): string => join(import.meta.dirname, name);

async function about({ host }: ServerNode): Promise<Json> {
  const answer = await fetch(`http://${host}:8080/about`, { signal: AbortSignal.timeout(1000) });
  return (await answer.json()) as Json;
}

export const system = defineSystem({
  name: 'club',
  workloads: ['register'],
  sizes: [3],
  port: 8080,
  files: () => ({ rules: 'be kind' }),
  run: (_node, _isRestart, joined?: string | true) => ({
    command: [process.execPath, script('server.mjs'), String(joined ?? 'founder')],
  }),
  async join(node, { at, members }) {
    await about(node.settings['rules'] === 'in-person' ? node : at);
    return `${node.name} came to ${members.map(({ name }) => name).join(' ')}`;
  },
  async leave(node, { run }) {
    if (node.settings['rules'] === 'strict') throw new Refused('nobody may leave');
    if (node.settings['rules'] === 'in-person') return;
    const printed = await run([process.execPath, script('tool.mjs'), node.host]);
    if (!printed.includes('gone')) throw new Error(printed);
  },
  client: (node) => ({ read: () => about(node) }),
});
