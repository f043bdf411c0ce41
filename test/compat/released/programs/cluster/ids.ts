/** `clew/system`: a cluster of Linux programs with claims and an action. `--set mistake=unlink` needs a crash at one site. */

import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { defineSystem, type ServerNode } from 'clew/system';

const nextId = async ({ host }: ServerNode): Promise<string> => JSON.parse(await text(connect(7070, host)));

export const system = defineSystem({
  name: 'ids',
  workloads: ['unique-ids'],
  sizes: [3],
  survives: ['kill'],
  port: 7070,
  memoryLimitMb: 256,
  settingNames: ['mistake'],
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms', 'monotonic-commits', 'one-leader-per-term'],
  settlesWithinS: 2,
  run: ({ name, settings }) => ({
    command: ['perl', `${import.meta.dirname}/ids.pl`, name, String(settings['mistake'] ?? 'none')],
  }),
  client: (node) => ({ generate: () => nextId(node) }),
  replicaDigest: async ({ name, settings }) => (settings['mistake'] === 'digest' ? name : 'the same'),
  faultCommands: { skip: { shapes: ['one'], request: async (node) => `skipped ${await nextId(node)}` } },
});
