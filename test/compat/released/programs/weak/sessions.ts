/**
 * `clew/system`: sessions with a token. The nodes don't replicate, so updates go to the first one, and so do the
 * reads of a session with a token. `--set mistake=token` ignores the token.
 */

import { defineSystem, type Json, type NodeCommands, type ServerNode } from 'clew/system';
import { system as plain } from '../server.ts';

export const system = defineSystem({
  name: 'sessions',
  workloads: ['register-sessions'],
  sizes: [2],
  port: 8080,
  settingNames: ['mistake'],
  consistency: ['read-your-writes', 'monotonic-reads'],
  mayLose: true,
  recognizableValues: true,
  files: ({ name }) => ({ 'name.txt': name, 'role.mjs': "console.log('follower');" }),
  run: () => ({ command: ['node', `${import.meta.dirname}/../server.mjs`] }),
  versionCommand: () => ['node', '--version'],
  status: async (_: ServerNode, commands?: NodeCommands) => ({ role: (await commands!.run(['node', 'role.mjs'])).trim() }),
  async client(node) {
    const own = await plain.client(node);
    const first = await plain.client({ ...node, host: node.nodes[0]!.host });
    let token: Json = null;
    return {
      read: (key) => (token === null || node.settings['mistake'] === 'token' ? own : first).read!(key),
      write: (key, value) => first.write!(key, value),
      resumeSession: (given) => (token = given),
      sessionToken: () => 'first',
    };
  },
});
