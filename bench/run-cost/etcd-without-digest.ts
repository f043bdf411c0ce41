/** The example for etcd as it is without its digest: Clew then compares the replicas by reading each key. */

import { system as etcd } from '../../examples/etcd.ts';
import { defineSystem } from '../../src/definitions/define.ts';

const { replicaDigest: _left, ...fields } = etcd;

export const system = defineSystem(fields);
