import { defineSystem } from 'clew/system';
import { request } from './lists.mjs';
import { addressArguments, listsWithMembers, snapshot } from './members.mjs';

export const system = defineSystem({
  ...listsWithMembers,
  name: 'openraft',
  // By default openraft orders leaders by term and node, so a term may have several.
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
  run: (node, _isRestart, joined) => ({
    command: [`${import.meta.dirname}/env/bin/lists`, ...addressArguments(node, joined)],
  }),
  status: async (node) => ({ ...(await listsWithMembers.status(node)), atomic: true }),
  faultCommands: {
    snapshot,
    // This release can't transfer leadership.
    elect: {
      description: 'makes a follower stand for election',
      shapes: ['one'],
      request: (node) => request(node, 'elect'),
    },
  },
});
