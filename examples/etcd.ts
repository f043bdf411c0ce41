import { defineSystem, Refused, type ServerNode } from 'clew/system';

type Range = { kvs?: [{ value: string }] };
type Status = { leader: string; raftTerm: string; header: { member_id: string; revision: string } };

const url = ({ host }: ServerNode, port: number) => `http://${host}:${port}`;
const encode = (value: unknown) => btoa(JSON.stringify(value));

async function call<Result>(node: ServerNode, path: string, body: object): Promise<Result> {
  const request = { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(`${url(node, 2379)}/v3/${path}`, request).catch((error: unknown) => {
    const { cause } = error as { cause?: { code?: string } };
    throw cause?.code === 'ECONNREFUSED' ? new Refused('connection refused') : error;
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Result;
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
  async status(node) {
    const { leader, raftTerm, header } = await call<Status>(node, 'maintenance/status', {});
    const role = leader === header.member_id ? 'leader' : 'follower';
    return { role, term: Number(raftTerm), applied: Number(header.revision) };
  },
});
