/** Three servers that hold no data. The definition makes up their statuses and output, with the mistake in the setting `bug`. */

import { join } from 'node:path';
import { defineSystem, type ServerNode } from 'clew/system';

const stack = 'java.lang.IllegalStateException: gap in the log\n\tat org.example.Log.open(Log.java:12)';
/** The arguments of n3 after a restart. */
const restarts: Readonly<Record<string, readonly string[]>> = {
  'dead main thread': [`Exception in thread "main" ${stack}`, 'deaf'],
  'dead helper thread': [`Exception in thread "metrics" ${stack}`],
  'failed start': [stack, 'deaf'],
  'falling term': ['now in term 3\nnow in term 2\nnow in term 3'],
};

const all = ['n1', 'n2', 'n3'];
const registers = new Map<string, number>();
let members = all;
let polls = 0;

const ping = async ({ host }: ServerNode) => (await fetch(`http://${host}:8080`)).text();

function membersAt({ name, settings }: ServerNode) {
  if (!members.includes(name)) return all;
  if (name !== members[0]) return members;
  return settings['bug'] === 'stays joint' && members.length < all.length ? [all, members] : [members.toReversed()];
}

function positionAt({ name, settings: { bug } }: ServerNode) {
  if (name !== 'n3') return { applied: 1, digest: 'a' };
  polls++;
  const isWrong = (bug === 'brief digest' && polls === 5) || (bug === 'lasting digest' && polls >= 5);
  return { applied: bug === 'lags' ? 0 : 1, digest: isWrong ? 'b' : 'a' };
}

export const system = defineSystem({
  name: 'scripted',
  workloads: ['register'],
  sizes: [3],
  port: 8080,
  claims: ['replicas-agree', 'monotonic-terms'],
  logStatus: [/now in term (?<term>\d+)/g],
  recoversWithinS: 2,
  settlesWithinS: 20,
  startsWithinS: 8,
  run({ name, settings }, isRestart) {
    const scripted = isRestart && name === 'n3' ? restarts[settings['bug'] as string] : undefined;
    const words = scripted ?? [`now in term ${isRestart ? 1 : 5}`];
    return { command: [process.execPath, join(import.meta.dirname, 'server.mjs'), ...words] };
  },
  client: () => ({
    read: (key) => Promise.resolve(registers.get(key) ?? null),
    write: (key, value) => Promise.resolve(void registers.set(key, value as number)),
  }),
  async status(node) {
    await ping(node);
    const { atomic } = node.settings;
    const role = node.name === members[0] ? 'leader' : 'follower';
    return { role, members: membersAt(node), ...positionAt(node), ...(atomic !== undefined && { atomic }) };
  },
  replicaDigest: async (node) => (node.name === 'n3' && node.settings['bug'] === 'lags' ? 'older' : ping(node)),
  leave: ({ name }) => Promise.resolve(void (members = members.filter((one) => one !== name))),
  join: ({ name }) => Promise.resolve(void (members = [...new Set([...members, name])])),
});
