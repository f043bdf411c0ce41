/** Defines `server.ts`, with the fields of one variant. The setting `bug` switches a bug on. */

import { defineSystem, Violation, type ServerDefinition, type ServerNode } from '../../../src/public/system.ts';
import { link, type Request } from './link.ts';

function callOnce<Result>({ host }: ServerNode, f: Request['f']): Promise<Result> {
  const { call, close } = link(host, 2000);
  return call<Result>({ f }).finally(close);
}

const version =
  (VERSION: string) =>
  ({ name, nodes, settings }: ServerNode) => ({
    command: ['node', `${import.meta.dirname}/server.ts`],
    env: {
      VERSION,
      BUG: (settings['bug'] ?? '') as string,
      PEERS: nodes.flatMap((peer) => (peer.name === name ? [] : peer.host)).join(),
    },
  });

const backup = (Problem: new (message: string) => Error) => ({
  async request(node: ServerNode) {
    const keys = await callOnce<number>(node, 'count');
    if ((await callOnce<unknown[]>(node, 'backup')).length < keys) throw new Problem('the backup lacks keys');
  },
});

const variants = {
  plain: {},
  rollback: { upgrade: { run: version('2'), canRollBack: true } },
  'with-status': { upgrade: { run: version('2'), canRollBack: true }, status: (node) => callOnce(node, 'status') },
  'same-version': { upgrade: { run: version('1') }, status: (node) => callOnce(node, 'status') },
  'minority-crashes': { crashesAtOnce: 'minority' },
  operator: {
    async restartGroup(nodes, { stop, start }) {
      await Promise.all(nodes.map(stop));
      await start(nodes[0] as ServerNode, ['--bootstrap']);
    },
  },
  'failing-operator': { restartGroup: () => Promise.reject(new Error('access denied')) },
  'backup-violation': { faultCommands: { backup: backup(Violation) } },
  'backup-error': { faultCommands: { backup: backup(Error) } },
  'backup-tool': {
    faultCommands: {
      backup: {
        start: ({ host }) => ['node', `${import.meta.dirname}/verify-backup.ts`, host],
        check: (output) => /the backup lacks keys/.exec(output)?.[0],
      },
    },
  },
} satisfies Record<string, Partial<ServerDefinition>>;

export type Variant = keyof typeof variants;

export const definitionOf = (variant: Variant) =>
  defineSystem({
    name: 'quorum',
    sizes: [3, 1],
    workloads: ['register'],
    claims: ['majority-progress'],
    run: version('1'),
    ready: (node) => callOnce(node, 'status'),
    client({ host }) {
      const { call, close } = link(host, 3000);
      return {
        read: (key) => call({ f: 'read', key }),
        write: (key, value) => call({ f: 'write', key, value }),
        close,
      };
    },
    ...variants[variant],
  });
