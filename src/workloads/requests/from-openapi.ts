/** Makes an operation of each endpoint of an OpenAPI document. Ids and tokens refer to the results of other operations. */

import { callingModule } from '../../definitions/define.ts';
import type { AnyOperation, Http } from '../../definitions/operations/promises.ts';
import { UsageError } from '../../core/errors.ts';
import { fieldsOf, isFields, isList, jsonText, type Fields, type Json } from '../../core/json.ts';
import { fastCheck } from '../sample-arbitrary.ts';
import { accessToken, linkedValue, linker, type Link } from './links.ts';
import { flattened, isFile, readOpenApi, type Endpoint } from './openapi.ts';
import {
  isRead,
  isSelected,
  pathBeside,
  resultOfRequest,
  send,
  type RequestOperations,
  type Selection,
} from './request.ts';
import { sampleOf, variants } from './samples.ts';
import { checkArguments } from '../../core/inputs/check.ts';

/** The options of `fromOpenApi`. */
export interface OpenApiOptions extends Selection {
  /** What comes before each path, such as `/api`. Default: the path of the document's first server. */
  readonly base?: string;
  /** Headers of every request, such as an API key. If they have the one that authenticates, no login is needed. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Values for the fields and parameters with these names, in place of those that Clew makes up. */
  readonly values?: Readonly<Record<string, readonly unknown[]>>;
}

/** The header that carries the token of a login, and the text before the token. Null if a cookie does. */
function tokenHeader({ type, name, description, in: place }: Fields): readonly [name: string, prefix: string] | null {
  if (type !== 'apiKey') return ['authorization', 'Bearer '];
  if (place !== 'header' || typeof name !== 'string') return null;
  const text = typeof description === 'string' ? description : '';
  // The word is quoted, or stands before a placeholder such as `<token>` or `xxx.yyy.zzz`.
  const [, word = 'Bearer'] =
    /(?:Authorization: *|["'`])(Bearer|Token|JWT) /.exec(text) ??
    /\b(Bearer|Token|JWT) (?:[<{[]|xxx|eyJ)/.exec(text) ??
    [];
  return name.toLowerCase() === 'authorization' ? ['authorization', `${word} `] : [name.toLowerCase(), ''];
}

const asText = (value: Json): string => (typeof value === 'string' ? value : jsonText(value));

const separators = new Map<Json | undefined, string>([
  ['csv', ','],
  ['ssv', ' '],
  ['tsv', '\t'],
  ['pipes', '|'],
  ['spaceDelimited', ' '],
  ['pipeDelimited', '|'],
]);

/** In a query or a form, a list repeats its name, unless the document names a separator. */
function textsOf(value: Json, { collectionFormat, style, explode }: Fields, mayRepeat: boolean): readonly string[] {
  const texts = (isList(value) ? value : [value]).map(asText);
  const separator = explode === true ? undefined : separators.get(collectionFormat ?? style);
  return mayRepeat && separator === undefined && explode !== false ? texts : [texts.join(separator)];
}

/** Results hold a 64-bit id as a string. Where the schema wants an integer, it is sent as one again. */
function withIntegers(value: Json, schema: Json | undefined): Json {
  const { type, items, properties } = flattened(fieldsOf(schema));
  if (isList(value)) return value.map((part) => withIntegers(part, items));
  if (isFields(value))
    return Object.fromEntries(
      Object.entries(value).map(([name, part]) => [name, withIntegers(part, fieldsOf(properties)[name])]),
    );
  return typeof value === 'string' && /^-?\d{16,}$/.test(value) && [type].flat().includes('integer')
    ? BigInt(value)
    : value;
}

function encoded({ body }: Endpoint, value: Json): unknown {
  if (body === null) return undefined;
  if (!body.type.includes('form')) return withIntegers(value, body.schema);
  const form = body.type.includes('multipart') ? new FormData() : new URLSearchParams();
  for (const [name, part] of Object.entries(fieldsOf(value))) {
    const schema = flattened(fieldsOf(fieldsOf(flattened(body.schema)['properties'])[name]));
    for (const text of textsOf(part, schema, true)) {
      if (form instanceof FormData && isFile(fieldsOf(schema['items'] ?? schema)))
        form.append(name, new Blob([text], { type: 'text/plain' }), `${name}.txt`);
      else form.append(name, text);
    }
  }
  return form;
}

/** Gin, FastAPI and Flask redirect to their spelling of a path, with or without a final slash, and do nothing else. */
const sendToRoute: typeof send = async (http, method, path, body, options) => {
  const response = await send(http, method, path, body, options);
  const url = new URL(`http://service${path}`);
  const target = URL.parse(response.headers.get('location') ?? '', url.href);
  const respelled = url.pathname.endsWith('/') ? url.pathname.slice(0, -1) : `${url.pathname}/`;
  const isRespelled = [301, 307, 308].includes(response.status) && target?.pathname === respelled;
  return isRespelled ? send(http, method, respelled + url.search, body, options) : response;
};

function operationsOf(all: readonly Endpoint[], options: OpenApiOptions): RequestOperations {
  const { headers: common = {}, values = {} } = options;
  const { constantFrom } = fastCheck();
  const links = linker(all);
  const fixed = Object.fromEntries(Object.entries(common).map(([name, value]) => [name.toLowerCase(), value]));
  /** By endpoint, what others need of its response. */
  const needed = new Map(all.map((endpoint) => [endpoint, new Set<string>()]));
  const reference = (link: Link | undefined): Json | undefined => {
    if (link === undefined) return undefined;
    needed.get(link.from)?.add(link.name);
    return { $resultOf: link.from.name, part: `$refs.${link.name.replaceAll('.', '_')}`, pick: 0 };
  };
  const usualSecurity = all.find(({ security }) => security !== null)?.security ?? { type: 'http' };
  const operationOf = (endpoint: Endpoint): AnyOperation => {
    const { method, parameters, body } = endpoint;
    // Documents often omit that an operation needs a login, or shows more with one. Most of its calls get one.
    const security = endpoint.security ?? (links.isEntrance(endpoint) ? null : usualSecurity);
    const header = security === null ? null : tokenHeader(security);
    const { session } = links;
    const needsLogin =
      security !== null && session !== undefined && session !== endpoint && !((header?.[0] ?? 'cookie') in fixed);
    const login = needsLogin ? reference({ from: session, name: accessToken }) : undefined;
    const logins = endpoint.security === null ? [login, login, null] : [login];
    const argument = (schema: Fields, name: string, linkOf: (to: Endpoint, name: string) => Link | undefined) =>
      constantFrom(
        ...Array.from({ length: variants }, (_, variant) => {
          const chosen = (field: string): Json | undefined =>
            Object.hasOwn(values, field) ? (values[field]?.[variant % values[field].length] as Json) : undefined;
          return sampleOf(schema, name, variant, (field) => chosen(field) ?? reference(linkOf(endpoint, field)));
        }),
      );
    const call = async (http: Http, ...args: readonly unknown[]): Promise<Json> => {
      const valuesAt = (place: string) =>
        parameters.flatMap((one, i): [string, string][] =>
          one.place === place
            ? textsOf(args[i] as Json, one.schema, place === 'query').map((text) => [one.name, text])
            : [],
        );
      const path = valuesAt('path').reduce(
        (text, [name, value]) => text.replace(`{${name}}`, encodeURIComponent(value)),
        endpoint.path,
      );
      const query = new URLSearchParams(valuesAt('query')).toString();
      const sent = body === null ? null : (args[parameters.length] as Json);
      const token =
        needsLogin && header !== null && args.at(-1) !== null
          ? { [header[0]]: `${header[1]}${String(args.at(-1))}` }
          : {};
      const cookie = valuesAt('cookie')
        .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
        .join('; ');
      const headers = {
        accept: 'application/json',
        ...(cookie !== '' && { cookie }),
        ...Object.fromEntries(valuesAt('header')),
        ...token,
        ...fixed,
      };
      const got = await sendToRoute(http, method, query === '' ? path : `${path}?${query}`, encoded(endpoint, sent), {
        headers,
        readOnly: isRead(endpoint.name, options),
        mergesCookies: !('cookie' in fixed),
      });
      const refs = Array.from(
        needed.get(endpoint) ?? [],
        (name) => [name.replaceAll('.', '_'), linkedValue(name, got, sent)] as const,
      );
      return resultOfRequest(got, Object.fromEntries(refs));
    };
    return {
      arguments: [
        ...parameters.map(({ name, place, schema }) =>
          argument(schema, name, place === 'path' ? links.ofPath : links.ofField),
        ),
        ...(body === null ? [] : [argument(body.schema, '', links.ofField)]),
        ...(needsLogin ? [constantFrom(...logins)] : []),
      ],
      call,
    };
  };
  // Trials first try the operations in this order, so deletes and logouts come last: later calls need the data and the session.
  const turnOf = ({ method, path }: Endpoint): number =>
    /log-?out|sign-?out/i.test(path)
      ? 1000
      : method === 'DELETE'
        ? 900 - path.split('/').length
        : ['POST', 'GET', 'PATCH', 'PUT'].indexOf(method);
  return Object.fromEntries(
    all.toSorted((a, b) => turnOf(a) - turnOf(b)).map((endpoint) => [endpoint.name, operationOf(endpoint)]),
  ) as RequestOperations;
}

/**
 * The operations of a service, from an OpenAPI 3 or Swagger 2 document in JSON or YAML. `path` is relative to the
 * definition. References to other files are followed, but nothing is fetched.
 */
export async function fromOpenApi(path: string, options: OpenApiOptions = {}): Promise<RequestOperations> {
  [path, options] = checkArguments('fromOpenApi', [path, options]);
  const all = await readOpenApi(pathBeside(callingModule(), path), options.base);
  const selected = all.filter(({ name }) => isSelected([name], options));
  if (selected.length === 0)
    throw new UsageError(
      all.length === 0 ? `${path} has no operation` : `"skip" and "only" leave no operation of ${path}`,
    );
  return operationsOf(selected, options);
}
