/** `clew/system`: the requests of a client. */

import { httpRequest, type HttpRequestOptions, type HttpResponse, type ServerNode } from 'clew/system';

export const ask = ({ host }: ServerNode, path: string, options: HttpRequestOptions = {}): Promise<HttpResponse> =>
  httpRequest(`http://${host}:8080/${path}`, { refusedStatuses: [423], timeoutS: 30, ...options });

export async function get(node: ServerNode, key: string): Promise<number | null> {
  const response = await ask(node, key, { headers: { accept: 'application/json' }, expectedStatuses: [404] });
  return response.status === 404 ? null : response.json<number | null>();
}

export async function put(node: ServerNode, key: string, value: unknown): Promise<void> {
  await ask(node, key, { method: 'PUT', json: { value } });
}

export async function swap(node: ServerNode, key: string, from: unknown, value: unknown): Promise<boolean> {
  const { status } = await ask(node, key, { method: 'PUT', body: JSON.stringify({ from, value }), expectedStatuses: [409] });
  return status === 200;
}
