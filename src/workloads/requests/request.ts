/** What the operations from a recording and from an OpenAPI document have in common. */

import { dirname, isAbsolute, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Http, RequestOptions, ServiceOperation } from '../../definitions/operations/promises.ts';
import { UsageError } from '../../core/errors.ts';
import { isFields, isList, type Json } from '../../core/json.ts';

/** For `operations`, as they are or together with others. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
export type RequestOperations = Record<string, ServiceOperation<any[]>>;

export interface Selection {
  /** Leaves out the operations whose names match, such as `/^POST \/admin/`. */
  readonly skip?: RegExp;
  /** Leaves out those whose names do not match. */
  readonly only?: RegExp;
  /** The operations that change nothing although they are no GET, such as `/^POST \/search/`. GraphQL queries need no mention. */
  readonly reads?: RegExp;
}

export const isRead = (name: string, { reads }: Selection): boolean =>
  name.startsWith('GET ') || (reads !== undefined && name.search(reads) >= 0);

/** `names` are those of one operation: a GraphQL request also goes by its method and path alone. */
export function isSelected(names: readonly string[], { skip, only }: Selection): boolean {
  const matches = (pattern: RegExp): boolean => names.some((name) => name.search(pattern) >= 0);
  return (skip === undefined || !matches(skip)) && (only === undefined || matches(only));
}

/** The methods that become operations. */
export const methods: readonly string[] = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];

export interface FullResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Json;
}

export function send(
  http: Http,
  method: string,
  path: string,
  body: unknown,
  own: RequestOptions,
): Promise<FullResponse> {
  const options = { ...own, full: true };
  if (method === 'GET') return http.get(path, options);
  if (method === 'DELETE') return http.del(path, { ...options, body });
  return http[method.toLowerCase() as 'post' | 'put' | 'patch'](path, body, options);
}

/** The result of a request. `$refs` has the values that later requests need, and is not compared. */
export function resultOfRequest({ status, headers, body }: FullResponse, refs: Readonly<Record<string, Json>>): Json {
  const location = status >= 300 ? headers.get('location') : null;
  return {
    status,
    ...(location === null ? { body } : { location }),
    ...(Object.keys(refs).length === 0 ? {} : { $refs: refs }),
  };
}

export interface Leaf {
  readonly path: readonly string[];
  readonly value: string | number;
}

/** All texts and numbers of a value, the shallow ones first. */
export function leavesOf(json: Json | undefined): readonly Leaf[] {
  const leaves: Leaf[] = [];
  const queue = [{ path: [] as readonly string[], value: json }];
  for (const { path, value } of queue) {
    if (typeof value === 'string' || typeof value === 'number') leaves.push({ path, value });
    else if (typeof value === 'bigint') leaves.push({ path, value: String(value) });
    else if (value !== undefined && (isList(value) || isFields(value)))
      for (const [name, part] of Object.entries<Json>(value as Record<string, Json>))
        queue.push({ path: [...path, name], value: part });
  }
  return leaves;
}

/** The last name of a path that is no index. */
export const fieldName = (path: readonly string[]): string => path.findLast((name) => !/^\d+$/.test(name)) ?? '';

/** `Categories`, `category` and `category_id` all give `category`. */
export const stemOf = (name: string): string =>
  name
    .replace(/(?:[_-]|^)(?:uu)?ids?$|(?<=[a-z])(?:Id|ID|Uuid)s?$/, '')
    .toLowerCase()
    .replaceAll(/[^a-z]/g, '')
    .replace(/ies$/, 'y')
    .replace(/(?<=ss|x|ch|sh)es$|(?<!s)s$/, '');

export const isIdName = (name: string): boolean => /(?:[_-]|^)(?:uu)?ids?$|[a-z](?:Id|ID|Uuid)s?$|^ID$/.test(name);

/** Resolves a path relative to the module that names it. */
export function pathBeside(module: string | undefined, path: string): string {
  if (isAbsolute(path)) return path;
  if (module === undefined) throw new UsageError(`can't tell what ${path} is relative to: give an absolute path`);
  return resolve(dirname(module.startsWith('file:') ? fileURLToPath(module) : module), path);
}
