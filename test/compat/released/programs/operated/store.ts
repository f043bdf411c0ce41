/**
 * `clew/system`: a store with two versions, an operator, and commands that can report a violation.
 * `--set mistake=` takes `backup`, `verify`, or `upgrade` for a second version that crashes. Its nodes don't replicate, so three of them fail too.
 */

import { defineSystem, Violation, type Operator, type ServerNode, type ServerStatus } from 'clew/system';
import { system as plain } from '../server.ts';

const program = (name: string, ...words: string[]) => ({ command: ['node', `${import.meta.dirname}/${name}`, ...words] });

export const system = defineSystem({
  name: 'operated',
  workloads: ['register'],
  sizes: [1, 3],
  port: 8080,
  settingNames: ['mistake'],
  family: 'leader',
  survives: ['kill:all', 'clock', 'upgrade', 'backup', 'verify'],
  maxClockSkewMs: 500,
  failsOn: ['slowdown'],
  badDisk: { survives: ['hangs'] },
  files: ({ settings }) => ({ 'name.txt': settings['mistake'] === 'verify' ? 'corrupt: page 7' : 'intact' }),
  run: () => program('../server.mjs'),
  upgrade: {
    run: ({ settings }) => program(settings['mistake'] === 'upgrade' ? 'refuse.mjs' : '../server.mjs', 'second'),
    canRollBack: true,
  },
  client: plain.client,
  status: async ({ name }): Promise<ServerStatus> => ({ role: 'leader', term: 1, leader: name, phases: [] }),
  crashesAtOnce: 1,
  async restartGroup(nodes: readonly ServerNode[], { stop, start, run }: Operator) {
    for (const node of nodes) {
      await stop(node);
      await run(['node', `${import.meta.dirname}/verify.mjs`], node);
      await start(node, ['--bootstrap']);
    }
  },
  faultCommands: {
    backup: {
      async request({ settings }: ServerNode) {
        if (settings['mistake'] === 'backup') throw new Violation('the backup lacks k1');
      },
    },
    verify: {
      start: () => ['node', `${import.meta.dirname}/verify.mjs`],
      check: (output) => /corrupt: .*/.exec(output)?.[0],
    },
  },
});
