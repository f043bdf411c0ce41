/** An upgrade of etcd from 3.3 to 3.4. OLD_ETCD is the path of the old program, and the new one is on PATH. */

import { defineSystem, httpRequest, type ServerNode } from 'clew/system';

type Range = { kvs?: [{ value: string }] };
type Status = { version: string; leader: string; raftTerm: string; header: { member_id: string } };

const { OLD_ETCD = 'etcd-3.3', ROLLBACK } = process.env;

const url = ({ host }: ServerNode, port: number) => `http://${host}:${port}`;
const encode = (value: unknown) => btoa(JSON.stringify(value));

/** One client talks to both versions, and 3.3 does not have the prefix /v3 yet. */
async function call<Result>(node: ServerNode, path: string, body: object): Promise<Result> {
  const response = await httpRequest(`${url(node, 2379)}/v3beta/${path}`, { json: body });
  return response.json<Result>();
}

const etcd = (program: string) => (node: ServerNode) => ({
  command: [
    program,
    ...['--name', node.name, '--initial-cluster', node.nodes.map((n) => `${n.name}=${url(n, 2380)}`).join()],
    ...['--listen-client-urls', url(node, 2379), '--advertise-client-urls', url(node, 2379)],
    ...['--listen-peer-urls', url(node, 2380), '--initial-advertise-peer-urls', url(node, 2380)],
  ],
});

export const system = defineSystem({
  name: 'etcd-upgrade',
  sizes: [3],
  workloads: ['register'],
  recognizableValues: true,
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
  run: etcd(OLD_ETCD),
  upgrade: { run: etcd('etcd'), canRollBack: ROLLBACK === 'true' },
  ready: (node) => call(node, 'kv/range', { key: encode('') }),
  client: (node) => ({
    async read(key) {
      const { kvs } = await call<Range>(node, 'kv/range', { key: encode(key) });
      return kvs === undefined ? null : (JSON.parse(atob(kvs[0].value)) as number);
    },
    write: (key, value) => call(node, 'kv/put', { key: encode(key), value: encode(value) }),
  }),
  async status(node) {
    const { version, leader, raftTerm, header } = await call<Status>(node, 'maintenance/status', {});
    return { version, role: leader === header.member_id ? 'leader' : 'follower', term: Number(raftTerm) };
  },
});
