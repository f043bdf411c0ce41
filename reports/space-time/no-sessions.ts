/**
 * Before its first update, a client asks for a session (src/workloads/protocol-client.ts). A system that has none says that it does not know
 * the operation. That answer has the form of an error, and is none.
 */

import { fieldsOf } from '../../src/core/json.ts';
import type { TraceRecord } from '../../src/store/run.ts';

type Event = Pick<TraceRecord, 'kind' | 'node' | 'name' | 'detail'>;

/** Makes a function that is given the events of a run in their order, and says of each whether it is that answer. */
export function followSessions(): (event: Event) => boolean {
  /** A client has one request at a time open at a node. */
  const opening = new Set<string>();
  return ({ kind, node, name, detail }) => {
    if (kind !== 'request' && kind !== 'reply') return false;
    const line = `${name} ${node}`;
    const { f, type, error } = fieldsOf(fieldsOf(detail)['body']);
    const wasOpening = opening.delete(line);
    if (kind === 'request' && f === 'open-session') opening.add(line);
    return wasOpening && type === 'fail' && typeof error === 'string' && error.startsWith('unknown operation');
  };
}
