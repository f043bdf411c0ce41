/** Adapts a typed client, such as `Lock` or `TaskQueue`, to the `Client` interface of workloads. */

import type { NodeId } from '../definitions/protocol.ts';
import { Refused } from '../definitions/server.ts';
import { InDoubt, type Answer, type ServiceClient } from './service-client.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Invocation } from './generator/generator.ts';
import type { Json } from '../history/operation.ts';
import type { Answered } from './protocol-client.ts';
import { serviceClient } from './request-client.ts';
import type { ExpectedResults } from './results.ts';
import type { Client, Completion } from './workload.ts';

/**
 * Builds a function that runs an operation through a typed client on top of `client`. It returns the result, or
 * undefined to keep the invocation's value.
 */
export type Doing = (client: ServiceClient) => Does;

type Does = ((operation: Invocation) => Promise<Json | undefined>) & Pick<Client, 'asked'>;

/** `Refused` becomes `fail`, and `InDoubt` becomes `info`. */
export function typedClient(
  cluster: Cluster,
  home: NodeId,
  process: number,
  doing: Doing,
  results?: ExpectedResults,
): Client {
  const client = serviceClient(cluster, home, process, results);
  /** The node that responded last. */
  const answered: { node?: NodeId } = {};
  const noting = async (pending: Promise<Answered>): Promise<Answer> => {
    const answer = await pending;
    if (answer.node !== undefined) answered.node = answer.node;
    return answer;
  };
  const act = doing({
    query: (request) => noting(client.query(request)),
    command: (request) => noting(client.command(request)),
  });
  return {
    asked: (operation) => act.asked?.(operation) ?? operation,
    async invoke(operation) {
      delete answered.node;
      const completion = await act(operation).then(
        (result): Completion => ({ type: 'ok', value: result === undefined ? operation.value : result }),
        (thrown: unknown): Completion => {
          if (!(thrown instanceof Refused) && !(thrown instanceof InDoubt)) throw thrown;
          const type = thrown instanceof InDoubt ? 'info' : 'fail';
          return { type, value: operation.value, error: thrown.message };
        },
      );
      return { ...completion, ...answered };
    },
    close: client.close,
  };
}
