/**
 * Consul's key-value store. Clients call agents, which forward to three servers. The setting `reads` is the consistency
 * mode: `consistent` (the default) or `stale`.
 */

import { defineSystem, type ServerNode } from 'clew/system';

interface AgentInfo {
  readonly Stats: { readonly raft: Readonly<Record<'state' | 'term' | 'applied_index', string>> };
}

const serverCount = 3;

/** Returns null for a missing key. */
async function call<Result>({ host }: ServerNode, path: string, request: RequestInit = {}): Promise<Result | null> {
  const response = await fetch(`http://${host}:8500/v1/${path}`, request);
  const body = await response.text();
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(body);
  return JSON.parse(body) as Result;
}

const configuration = ({ name, role, host, nodes }: ServerNode) => ({
  node_name: name,
  data_dir: 'data',
  bind_addr: host,
  client_addr: host,
  retry_join: nodes.filter((node) => node.role === 'server').map((node) => node.host),
  retry_interval: '1s',
  disable_update_check: true,
  // The timing that Consul recommends for production; the default is five times slower.
  performance: { raft_multiplier: 1 },
  ...(role === 'server' ? { server: true, bootstrap_expect: serverCount } : {}),
});

export const system = defineSystem({
  name: 'consul',
  sizes: [3],
  workloads: ['register'],
  claims: ['replicas-agree', 'monotonic-terms'],
  settingNames: ['reads'],
  // Gossip tries to reach a failed member every 30 s.
  recoversWithinS: 45,
  files: (node) => ({ 'consul.json': JSON.stringify(configuration(node)) }),
  run: () => ({ command: ['consul', 'agent', '-config-file=consul.json'] }),
  ready: (node) => call(node, 'kv/ready?consistent'),
  roles: {
    server: {
      count: serverCount,
      hasClients: false,
      async status(node) {
        const { state, term, applied_index } = ((await call(node, 'agent/self')) as AgentInfo).Stats.raft;
        return { role: state.toLowerCase(), term: Number(term), applied: Number(applied_index) };
      },
    },
    agent: {},
  },
  client(node) {
    const { reads = 'consistent' } = node.settings as { readonly reads?: string };
    return {
      read: (key) => call<number>(node, `kv/${key}?raw&${reads}`),
      write: (key, value) => call(node, `kv/${key}`, { method: 'PUT', body: JSON.stringify(value) }),
    };
  },
});
