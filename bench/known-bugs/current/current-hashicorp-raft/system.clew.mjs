import { defineSystem } from 'clew/system';
import { system as base } from './base.mjs';
import { request } from './request.mjs';

/** Any node may hang, and only a leader acts. */
const requestAtLeader = ({ nodes }, ...words) => Promise.any(nodes.map((node) => request(node, ...words)));

export const system = defineSystem({
  ...base,
  sizes: [3, 5],
  run: (node, _isRestart, joined) => base.run(joined ? { ...node, nodes: [node] } : node),
  startsBeforeJoin: true,
  join: (node) => requestAtLeader(node, 'add', node.name, node.host),
  leave: (node) => requestAtLeader(node, 'remove', node.name),
  badDisk: { survives: ['errors', 'hangs', 'corruption'], withoutChecksums: ['raft.db', '**/meta.json'] },
});
