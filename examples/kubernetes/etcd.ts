/** The etcd of etcd.yaml, for `--cluster kubernetes`. With `--set localReads=true`, a member that is cut off serves stale reads. */

import { defineSystem, httpRequest, type ServerNode } from 'clew/system';

type Range = { kvs?: [{ value: string }] };
type Status = { leader: string; raftTerm: string; header: { member_id: string; revision: string } };

const encode = (value: unknown) => btoa(JSON.stringify(value));

async function call<Result>({ host }: ServerNode, path: string, body: object): Promise<Result> {
  const response = await httpRequest(`http://${host}:2379/v3/${path}`, { json: body });
  return response.json<Result>();
}

export const system = defineSystem({
  name: 'etcd-pods',
  workloads: ['register'],
  recognizableValues: true,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock'],
  claims: ['majority-progress', 'monotonic-terms'],
  ready: (node) => call(node, 'kv/range', { key: encode('') }),
  // This range has all keys.
  reset: (nodes) => call(nodes[0] as ServerNode, 'kv/deleterange', { key: btoa('\0'), range_end: btoa('\0') }),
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
