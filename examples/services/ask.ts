/** The HTTP client shared by these examples. It maps a response's status to the outcome of the operation. */

import { httpRequest, Refused, type Json, type ServerNode } from 'clew/system';

interface Call {
  readonly body?: Json;
  readonly signal?: AbortSignal;
}

/** These mean that the request had no effect. After any other failure the outcome is unknown. */
const refusedStatuses = [409, 429, 503];

export async function ask(
  { host }: ServerNode,
  method: string,
  path: string,
  { body, signal }: Call = {},
): Promise<Json> {
  const response = await httpRequest(`http://${host}:8080${path}`, { method, json: body, signal, refusedStatuses });
  return response.json();
}

/**
 * Gets a message from `path`, and acknowledges it with a DELETE under `donePath`. The outcome is never unknown, since that
 * would excuse a lost message: the queue has to keep one until it is acknowledged, and by then it was delivered.
 */
export async function receive(node: ServerNode, method: string, path: string, donePath: string): Promise<Json> {
  // Shorter than Clew's own timeout.
  const signal = AbortSignal.timeout(4500);
  const message = await ask(node, method, path, { signal }).catch((error: unknown) => {
    throw new Refused(String(error));
  });
  if (message !== null)
    await ask(node, 'DELETE', `${donePath}/${JSON.stringify(message)}`, { signal }).catch(() => null);
  return message;
}
