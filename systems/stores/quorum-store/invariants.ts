/** The global invariants of the quorum store. */

import type { Invariant } from '../../../src/definitions/protocol.ts';
import { isNewer, neverWritten, type QuorumState, type Version } from './messages.ts';
import { fieldsOf } from '../../parts/fields.ts';

/** Otherwise a later quorum operation could miss it. This is what makes the store linearizable. */
const onQuorum: Invariant<QuorumState> = {
  name: 'on-quorum',
  promise:
    'a version returned or acknowledged at QUORUM or ALL is on the disks of a majority of the key’s replicas (Attiya, Bar-Noy and Dolev 1995)',
  otherwise: 'an acknowledged write is gone when one more node fails',
  watch: (nodes) => ({
    onReply(id, { f, key = '' }, response) {
      const state = nodes.node(id);
      if (state === null || response.type !== 'ok') return null;
      const { level, version, value = null } = fieldsOf(response.value);
      if (level === 'one' || !Array.isArray(version)) return null;
      const [time = 0, by = 0] = version as readonly number[];
      const answered = { time, by };
      const replicas = state.replicasOf(key);
      const having = replicas.filter((node) => {
        const held = (nodes.disk(node).values.get(key) as Version | undefined) ?? neverWritten;
        return !isNewer(answered, held);
      });
      if (having.length * 2 > replicas.length) return null;
      const lacking = Map.groupBy(
        replicas.filter((node) => !having.includes(node)),
        (node) => {
          const held = nodes.disk(node).values.get(key) as Version | undefined;
          return held === undefined ? `nothing of ${key}` : JSON.stringify(held.value);
        },
      );
      const disks = [...lacking].map(
        ([held, some]) => `${some.join(' and ')} ${some.length === 1 ? 'has' : 'have'} ${held}`,
      );
      const answer = `${key} is ${value === null ? 'deleted' : JSON.stringify(value)}`;
      const did = f === 'read' ? 'told a client' : 'confirmed to a client';
      return {
        reason: `${id} ${did} at level ${JSON.stringify(level)} that ${answer}, but on disk ${disks.join(', and ')}`,
        nodes: [...lacking.values()].flat(),
        keys: [key],
        values: [value],
        slots: [key],
      };
    },
  }),
};

export const invariants: readonly Invariant<QuorumState>[] = [onQuorum];
