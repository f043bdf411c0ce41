/**
 * A client for Byzantine fault-tolerant systems (Castro and Liskov, "Practical Byzantine fault tolerance", 1999,
 * section 4.1). It sends each request to all nodes, and accepts a response once f + 1 nodes agree on it.
 *
 * It chooses its own session and signs its requests, so that no node can forge or alter one. It retries at each node
 * until that node responds; the system must apply the request only once. A request that some nodes refuse may be
 * executed by others, so only `mismatch`, the result of the command itself, is a definite failure.
 */

import type { NodeId, Request, Response } from '../definitions/protocol.ts';
import { type Cluster, type Connection, NoAnswer } from '../cluster/cluster.ts';
import { canonical } from '../core/json.ts';
import { clientDefaults, type Answered, type ProtocolClient } from './protocol-client.ts';

/** An accepted response, and the node whose vote completed the quorum. */
interface Believed {
  readonly response: Extract<Response, { readonly type: 'ok' | 'fail' }>;
  readonly node: NodeId;
}

/** At most `traitorsMax` nodes lie. No other client of the run may have this `session`. */
export function believingClient(
  cluster: Pick<Cluster, 'nodes' | 'clock' | 'connect' | 'sign'>,
  session: number,
  traitorsMax: number,
  { attemptMs, operationMs, backoffMs } = clientDefaults,
): ProtocolClient {
  const { nodes, clock } = cluster;
  const lines = nodes.map((node) => cluster.connect(node));
  let sequence = 0;
  /** After `close`, retries stop. */
  let isClosed = false;

  /** Sends the request until enough nodes agree or it times out. */
  const ask = (request: Request): Promise<Believed | NoAnswer> => {
    const { promise, resolve, reject } = Promise.withResolvers<Believed | NoAnswer>();
    const deadline = clock.now() + operationMs;
    const votes = new Map<string, number>();
    let isOver = false;
    let isSent = false;
    const askOne = async (line: Connection): Promise<void> => {
      for (let leftMs = operationMs; !isOver && !isClosed && leftMs >= 1; leftMs = deadline - clock.now()) {
        try {
          const response = await line.request(request, Math.min(attemptMs, leftMs));
          isSent = true;
          if (response.type === 'ok' || response.type === 'fail') {
            const answer = canonical(response);
            const count = (votes.get(answer) ?? 0) + 1;
            votes.set(answer, count);
            isOver ||= count > traitorsMax;
            if (isOver) resolve({ response, node: line.node });
            return;
          }
        } catch (thrown) {
          if (!(thrown instanceof NoAnswer)) throw thrown;
          isSent ||= thrown.sent;
        }
        await clock.sleep(backoffMs);
      }
    };
    Promise.all(lines.map(askOne)).then(() => {
      resolve(new NoAnswer('no answer that enough nodes agree on', isSent));
    }, reject);
    return promise;
  };

  const command = async (request: Request): Promise<Answered> => {
    const { value = null } = request;
    const signed = { ...request, session, sequence: ++sequence };
    const answer = await ask({ ...signed, signature: cluster.sign(String(session), signed) });
    if (answer instanceof NoAnswer) return { type: answer.sent ? 'info' : 'fail', value, error: answer.message };
    const { response, node } = answer;
    if (response.type === 'ok')
      return { type: 'ok', value: response.value === undefined ? value : response.value, node };
    return { type: response.error === 'mismatch' ? 'fail' : 'info', value, error: response.error, node };
  };

  return {
    query: command,
    command,
    close() {
      isClosed = true;
      for (const line of lines) line.close();
    },
  };
}
