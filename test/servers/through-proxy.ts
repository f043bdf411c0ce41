/** The register of test/netns/kubernetes, whose nodes reach the first one through a proxy on the control node. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { defineSystem, type ServerNode } from 'clew/system';
import { system as register } from '../netns/kubernetes/definition.ts';

const port = 7100;
const gatewayOf = ({ host }: ServerNode): string => host.replace(/\d+$/, '1');

export const system = defineSystem({
  name: 'through-proxy',
  workloads: ['register'],
  survives: ['partition'],
  port: 8080,
  files: () => ({ 'server.mts': readFileSync(new URL('../netns/kubernetes/server.ts', import.meta.url), 'utf8') }),
  run: (node) => ({
    command: ['node', 'server.mts'],
    env: { IS_FIRST: node.index === 0 ? 'yes' : 'no', PRIMARY: `${gatewayOf(node)}:${port}`, TMPDIR: '.' },
  }),
  async setup([first]) {
    const { host } = first as ServerNode;
    const proxy = createServer((socket) => pipeline(socket, connect(7000, host), socket, () => undefined));
    await once(proxy.listen(port, gatewayOf(first as ServerNode)), 'listening');
  },
  client: register.client,
});
