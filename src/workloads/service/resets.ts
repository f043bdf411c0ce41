/** Clew's own operations on a service without a model: the reset between two trials, and a read of its databases. */

import type { Cluster } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import type { Client, Completion } from '../workload.ts';
import { dataName } from '../../core/data-operation.ts';

/** Takes the service back to the state after its start. The value is `{ how }`. */
export const resetName = '(reset)';

export const howOf = (value: Json): 'restore' | 'restart' =>
  fieldsOf(value)['how'] === 'restore' ? 'restore' : 'restart';

async function readData(cluster: Cluster, value: Json): Promise<Completion> {
  if (cluster.dataChanges === undefined) return { type: 'fail', value, error: 'this cluster has no data to read' };
  try {
    return { type: 'ok', value: { answer: await cluster.dataChanges(), isRead: true } };
  } catch (thrown) {
    return { type: 'fail', value, error: messageOf(thrown) };
  }
}

export const withResets = (client: Client, cluster: Cluster): Client => ({
  ...client,
  asked: (operation) => (operation.f === resetName ? operation : (client.asked?.(operation) ?? operation)),
  async invoke(operation) {
    const { f, value } = operation;
    if (f === dataName) return readData(cluster, value);
    if (f !== resetName) return client.invoke(operation);
    if (cluster.reset === undefined) return { type: 'fail', value, error: 'this cluster has no reset' };
    await cluster.reset(howOf(value));
    return { type: 'ok', value };
  },
});
