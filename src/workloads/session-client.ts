/**
 * A client that is one session. It takes a token from node to node, and never looks into it: a server's client gets and
 * returns the token with two methods, and a protocol's dialect as its context.
 * - A read without a response had no effect: the client may try another node.
 * - An update that was refused, or never reached its node, did not happen: the client may try another node.
 * - An update without a response may still take effect, so it is not resent: `info`.
 * - No nodes left to try, or out of time: `fail`.
 */

import type { ClientOperation, Dialect, Json, NodeId, Request, Response } from '../definitions/protocol.ts';
import { NoAnswer, type Answerer, type Cluster, type Connection } from '../cluster/cluster.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { connectionsOf } from './connections.ts';
import type { Client } from './workload.ts';

type Failure = Extract<Response, { type: 'fail' | 'info' }> & Answerer;
type Success = Extract<Response, { type: 'ok' }> & Answerer;

/** Performs an operation at one node with the session's token, which is null at first. A success has the next token. */
export type SessionCall = (
  send: (request: Request) => Promise<Success | Failure>,
  operation: ClientOperation,
  token: Json,
) => Promise<(Success & { readonly token: Json }) | Failure>;

export const byDialect =
  (dialect: Dialect): SessionCall =>
  async (send, operation, token) => {
    const response = await send(dialect.request(operation, token));
    if (response.type !== 'ok') return response;
    const { value, context } = dialect.understood(operation, response.value, token);
    return { ...response, value, token: context };
  };

export const byMethods: SessionCall = async (send, operation, token) => {
  const resumed = await send({ f: 'resumeSession', value: token });
  if (resumed.type !== 'ok') return { ...resumed, type: 'fail' };
  const response = await send(operation);
  if (response.type !== 'ok') return response;
  const next = await send({ f: 'sessionToken' });
  // The operation has happened, but without its token the session can't be held to it.
  return next.type === 'ok' ? { ...response, token: next.value ?? null } : { ...next, type: 'info' };
};

export const withoutToken: SessionCall = async (send, operation) => ({ ...(await send(operation)), token: null });

export interface SessionClientOptions {
  readonly call: SessionCall;
  /** How long one request may take. */
  readonly attemptMs: number;
  /** How long an operation may take over all nodes. */
  readonly operationMs: number;
  /** Whether to try other nodes if an operation did not happen at its own. */
  readonly failsOver: boolean;
}

/** A session at `home`: the node that it asks when an operation names none. */
export function sessionClient(
  cluster: Pick<Cluster, 'nodes' | 'clock' | 'connect'>,
  home: NodeId,
  { call, attemptMs, operationMs, failsOver }: SessionClientOptions,
): Client {
  const { nodes, clock } = cluster;
  const connections = connectionsOf(cluster);
  let token: Json = null;

  const route = (first: NodeId): readonly NodeId[] => {
    const at = nodes.indexOf(first);
    return failsOver ? [first, ...nodes.slice(at + 1), ...nodes.slice(0, Math.max(0, at))] : [first];
  };

  return {
    async invoke({ f, key, value, node: first = home, readsOwnCopy = false }) {
      const operation = { f: readsOwnCopy ? 'final' : f, ...omitUndefined({ key }), value: value as Json };
      const perform = readsOwnCopy ? withoutToken : call;
      const deadline = clock.now() + operationMs;
      let failure: Failure = { type: 'fail', error: 'no node answered' };
      for (const node of route(first)) {
        const timeoutMs = Math.min(attemptMs, deadline - clock.now());
        if (timeoutMs < 1) break;
        const outcome = await perform((request) => send(connections.to(node), request, timeoutMs), operation, token);
        if (outcome.type === 'ok') {
          ({ token } = outcome);
          return { type: 'ok', value: f === 'read' ? (outcome.value ?? null) : value, node: outcome.node ?? node };
        }
        if (outcome.type === 'info' && f !== 'read') return { type: 'info', value, error: outcome.error, node };
        failure = outcome;
      }
      return { type: 'fail', value, error: failure.error, ...omitUndefined({ node: failure.node }) };
    },
    close: connections.close,
  };
}

async function send(connection: Connection, request: Request, timeoutMs: number): Promise<Success | Failure> {
  try {
    const response = await connection.request(request, timeoutMs);
    return response.type === 'redirect' ? { type: 'fail', error: 'sent elsewhere' } : response;
  } catch (thrown) {
    if (!(thrown instanceof NoAnswer)) throw thrown;
    return { type: thrown.sent ? 'info' : 'fail', error: thrown.message };
  }
}
