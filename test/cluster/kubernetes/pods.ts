import type { Pod } from '../../../src/cluster/kubernetes/pod-status.ts';

/** A running pod of a controller. Its uid is its name, unless `metadata` has one. */
export function podNamed(name: string, { metadata = {}, spec = {}, status = {} } = {}): Pod {
  return {
    metadata: {
      name,
      uid: name,
      ownerReferences: [{ kind: 'StatefulSet', name: 'db', controller: true }],
      ...metadata,
    },
    spec: { containers: [{ name: 'db' }], ...spec },
    status: {
      phase: 'Running',
      podIPs: [{ ip: '10.0.0.1' }],
      containerStatuses: [{ name: 'db', containerID: 'c1', state: { running: {} } }],
      ...status,
    },
  };
}
