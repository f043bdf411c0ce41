/** How etcd runs. With `--cluster docker`, it runs from the image that the variable ETCD_IMAGE names, or the official one. */

import type { ServerDefinition } from 'clew/system';
import { encode, post, url } from './api.ts';

interface Status {
  readonly leader: string;
  readonly raftTerm: string;
  readonly header: { readonly member_id: string };
}

export const cluster = {
  sizes: [3],
  image: process.env['ETCD_IMAGE'] ?? 'quay.io/coreos/etcd:v3.5.21',
  claims: ['majority-progress'],
  forbiddenLogs: [/panic:/],
  settingNames: ['weak'],
  run: (node) => ({
    command: `etcd --name ${node.name} --initial-cluster ${node.nodes.map((n) => `${n.name}=${url(n, 2380)}`).join()}
      --listen-client-urls ${url(node, 2379)} --advertise-client-urls ${url(node, 2379)}
      --listen-peer-urls ${url(node, 2380)} --initial-advertise-peer-urls ${url(node, 2380)}`.split(/\s+/),
  }),
  ready: (node) => post(node, 'kv/range', { key: encode('ready') }),
  async status(node) {
    const { leader, raftTerm, header } = await post<Status>(node, 'maintenance/status', {});
    return { role: leader === header.member_id ? 'leader' : 'follower', term: Number(raftTerm) };
  },
} satisfies Partial<ServerDefinition>;
