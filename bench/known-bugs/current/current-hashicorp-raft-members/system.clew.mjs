import { defineSystem } from 'clew/system';
import { system as base } from './fixed-members.mjs';
import { request } from './request.mjs';

/** Any node may hang, and only a leader acts. */
const requestAtLeader = ({ nodes }, ...words) => Promise.any(nodes.map((node) => request(node, ...words)));

export const system = defineSystem({
  ...base,
  survives: [...base.survives, 'membership'],
  run: (node, _isRestart, joined) => base.run(joined ? { ...node, nodes: [node] } : node),
  startsBeforeJoin: true,
  join: (node) => requestAtLeader(node, 'add', node.name, node.host),
  leave: (node) => requestAtLeader(node, 'remove', node.name),
});
