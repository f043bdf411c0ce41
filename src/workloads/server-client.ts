/** Clients of a real server. They send each operation once, to one node; if the outcome is not certain, it is `info`. */

import type { Json, NodeId, Request } from '../definitions/protocol.ts';
import { NoAnswer, type Answerer, type Cluster } from '../cluster/cluster.ts';
import { formatValue } from '../core/json.ts';
import { declarationOf, plainDeclarations, type OperationDeclarations } from './declarations.ts';
import type { Answered, ProtocolClient } from './protocol-client.ts';
import type { ExpectedResults } from './results.ts';
import type { Client } from './workload.ts';

const answersWithinMs = 5_000;

/** Each request is one call of the method with its name. A result that is not as `results` expect ends the run. */
export function serverServiceClient(
  cluster: Pick<Cluster, 'connect' | 'clients'>,
  node: NodeId,
  results: ExpectedResults = {},
): ProtocolClient {
  const { call, close } = serverCalls(cluster, node, results);
  const command = (request: Request): Promise<Answered> => call(request, null);
  return { query: command, command, close };
}

function serverCalls(cluster: Pick<Cluster, 'connect' | 'clients'>, node: NodeId, results: ExpectedResults) {
  const connection = cluster.connect(node);
  const completion = (type: Answered['type'], value: Json, { node }: Answerer = {}): Answered => {
    const plain = node === undefined ? { type, value } : { type, value, node };
    const statements = connection.statements?.();
    return statements === undefined ? plain : { ...plain, statements };
  };
  /** `withoutResult` is recorded for a method that returns nothing. */
  const call = async (request: Request, withoutResult: Json): Promise<Answered> => {
    const { f, value = null } = request;
    try {
      const answer = await connection.request(request, cluster.clients?.answersWithinMs ?? answersWithinMs);
      if (answer.type !== 'ok')
        return {
          ...completion('fail', value, answer),
          error: answer.type === 'redirect' ? 'sent elsewhere' : answer.error,
        };
      const result = answer.lacksResult === true && withoutResult !== null ? withoutResult : (answer.value ?? null);
      const wanted = results[f];
      if (wanted === undefined || wanted.accepts(result)) return completion('ok', result, answer);
      const error = `"${f}" returned ${result === null ? 'nothing' : formatValue(result)}, and has to ${wanted.expected}`;
      cluster.clients?.mistakes?.report(error);
      return { type: 'info', value, error };
    } catch (thrown) {
      if (!(thrown instanceof NoAnswer)) throw thrown;
      return { ...completion(thrown.sent ? 'info' : 'fail', value), error: thrown.message };
    }
  };
  return { call, close: connection.close };
}

/** Without declarations, `read` is the only read, and all results are recorded. */
export function serverClient(
  cluster: Pick<Cluster, 'connect' | 'clients'>,
  node: NodeId,
  declared: OperationDeclarations = plainDeclarations,
): Client {
  const { call, close } = serverCalls(cluster, node, {});
  return {
    async invoke({ f, key, value: argument, node: meant }) {
      const value = argument as Json;
      const { kind, ignoresResult = false, readsOwnCopy = false } = declarationOf(declared, f) ?? {};
      // A read that names a node must show that node's own state, so it uses the method `final`.
      const method = readsOwnCopy && meant !== undefined ? 'final' : f;
      const request = key === undefined ? { f: method, value } : { f: method, key, value };
      const answer = await call(request, kind === 'read' ? null : value);
      if (answer.type === 'ok') return ignoresResult ? { ...answer, value } : answer;
      // A read has no effect, so an unknown outcome counts as a failure.
      return kind === 'read' ? { ...answer, type: 'fail' } : answer;
    },
    close,
  };
}
