/** The HTTP client shared by these examples. It maps a response's status to the outcome of the operation. */

import { Refused, type Json, type ServerNode } from 'clew/system';

interface Call {
  readonly body?: Json;
  readonly signal?: AbortSignal | null;
  readonly headers?: Readonly<Record<string, string>>;
}

/** 409, 429 and 503 mean that the request had no effect. After any other failure the outcome is unknown. */
const refusals = new Set([409, 429, 503]);

export async function ask(
  { host }: ServerNode,
  method: string,
  path: string,
  { body, headers, signal = null }: Call = {},
): Promise<Json> {
  const answer = await fetch(`http://${host}:8080${path}`, {
    method,
    signal,
    headers: { 'content-type': 'application/json', ...headers },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await answer.text();
  if (refusals.has(answer.status)) throw new Refused(text);
  if (!answer.ok) throw new Error(`${answer.status} ${text}`);
  return JSON.parse(text) as Json;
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
