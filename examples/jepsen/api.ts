/** The calls of etcd's JSON gateway, in which keys and values are base64, and 64-bit numbers are strings. */

import { httpRequest, type ServerNode } from 'clew/system';

export interface Entry {
  readonly key: string;
  readonly value: string;
  readonly version: string;
}

export interface Range {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly Entry[];
}

export const url = ({ host }: ServerNode, port: number) => `http://${host}:${port}`;
export const encode = (value: string | number) => btoa(String(value));
export const numberIn = ({ value }: Entry) => Number(atob(value));

export async function post<Result>(node: ServerNode, path: string, body: object): Promise<Result> {
  const response = await httpRequest(`${url(node, 2379)}/v3/${path}`, { json: body });
  return response.json<Result>();
}

/** With `--set weak=true` a member reads its own copy, which may be stale. */
export async function get(node: ServerNode, key: string): Promise<Entry | undefined> {
  const serializable = node.settings['weak'] === true;
  return (await post<Range>(node, 'kv/range', { key: encode(key), serializable })).kvs?.[0];
}

export const putOf = (key: string, value: number) => ({ key: encode(key), value: encode(value), prev_kv: true });
export const put = (node: ServerNode, key: string, value: number) =>
  post<{ readonly prev_kv?: Entry }>(node, 'kv/put', putOf(key, value));

/** The keys that begin with `folder/`. */
export const rangeOf = (folder: string) => ({ key: encode(`${folder}/`), range_end: encode(`${folder}0`) });
