import { defineSystem, httpRequest, type ServerNode } from 'clew/system';

type Range = { kvs?: [{ value: string }] };
type Status = { leader: string; raftTerm: string; header: { member_id: string; revision: string } };

const url = ({ host }: ServerNode, port: number) => `http://${host}:${port}`;
const encode = (value: unknown) => btoa(JSON.stringify(value));

async function call<Result>(node: ServerNode, path: string, body: object): Promise<Result> {
  const response = await httpRequest(`${url(node, 2379)}/v3/${path}`, { json: body });
  return response.json<Result>();
}

export const system = defineSystem({
  name: 'my-etcd',
  sizes: [3],
  workloads: ['register'],
  recognizableValues: true,
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
  run: (node) => ({
    command: `etcd --name ${node.name} --initial-cluster ${node.nodes.map((n) => `${n.name}=${url(n, 2380)}`).join()}
      --listen-client-urls ${url(node, 2379)} --advertise-client-urls ${url(node, 2379)}
      --listen-peer-urls ${url(node, 2380)} --initial-advertise-peer-urls ${url(node, 2380)}`.split(/\s+/),
  }),
  ready: (node) => call(node, 'kv/range', { key: encode('') }),
  client: (node) => ({
    async read(key) {
      const serializable = node.settings['localReads'] === true;
      const { kvs } = await call<Range>(node, 'kv/range', { key: encode(key), serializable });
      return kvs === undefined ? null : (JSON.parse(atob(kvs[0].value)) as number);
    },
    write: (key, value) => call(node, 'kv/put', { key: encode(key), value: encode(value) }),
  }),
  async replicaDigest(node) {
    const allKeys = { key: btoa('\0'), range_end: btoa('\0'), serializable: true };
    return (await call<Range>(node, 'kv/range', allKeys)).kvs ?? [];
  },
  async status(node) {
    const { leader, raftTerm, header } = await call<Status>(node, 'maintenance/status', {});
    const role = leader === header.member_id ? 'leader' : 'follower';
    return { role, term: Number(raftTerm), applied: Number(header.revision) };
  },
});
