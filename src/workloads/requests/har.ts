/** Reads the requests to one service from a HAR file. */

import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt, UsageError } from '../../core/errors.ts';
import { fieldsOf, listOf, parseExact, textOf, type Fields, type Json } from '../../core/json.ts';
import { count } from '../../history/format.ts';
import { graphqlOperation, type GraphqlOperation } from './graphql.ts';
import { methods, type FullResponse } from './request.ts';

export type Pairs = readonly (readonly [name: string, value: string])[];

export interface Exchange {
  readonly method: string;
  readonly url: URL;
  /** With names in lower case, and without the cookies. */
  readonly headers: Pairs;
  readonly cookies: Pairs;
  readonly body:
    | { readonly kind: 'json'; readonly value: Json }
    | { readonly kind: 'form'; readonly value: Pairs }
    /** In `latin1`, each character is one byte of a binary body. */
    | { readonly kind: 'raw'; readonly value: string; readonly encoding: 'utf8' | 'latin1' }
    | null;
  readonly response: FullResponse;
  readonly graphql: GraphqlOperation | null;
  /** The file omits the body of the response, or the content of an upload. */
  readonly lacksContent: boolean;
}

export interface Recording {
  /** The requests that can be operations, and the updates that can't, in their order. */
  readonly exchanges: readonly Exchange[];
  /** Those that can be operations. */
  readonly own: ReadonlySet<Exchange>;
}

/** They belong to the connection. */
const ownHeaders =
  /^(?::|sec-|proxy-|(?:host|cookie|connection|keep-alive|content-length|transfer-encoding|accept-encoding|te|upgrade|expect)$)/;
/** They would make the service answer a GET with 304. For an update they are a condition. */
const cacheHeaders = /^(?:if-none-match|if-modified-since)$/;
const toolPath = /^\/(?:_next|socket\.io)\/|\.(?:(?:m?js|css)\.map|webmanifest)$/i;
const assetPath = /\.(?:m?js|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf)$|^\/@/i;
/** These refusals may depend on earlier calls, so the request may succeed if it overlaps one of them. */
const refusals = [400, 402, 403, 409, 410, 412, 422, 423];
const assetType = /^(?:image|font|audio|video)\/|javascript|css|event-stream/;

const pairsOf = (list: Json | undefined): Pairs =>
  listOf(list)
    .map(fieldsOf)
    .map(({ name, value }) => [textOf(name), textOf(value)]);

export function cookiePair(text: string): Pairs[number] {
  const [name = '', ...value] = (text.split(';', 1)[0] ?? '').split('=');
  return [name.trim(), value.join('=').trim()];
}

/** Playwright can store a body in a file beside the HAR, which `_file` names. */
function contentOf({ text, encoding, _file: file }: Fields, folder: string): Buffer {
  if (typeof file === 'string') return attempt(() => readFileSync(join(folder, basename(file))), Buffer.alloc(0));
  return Buffer.from(textOf(text), encoding === 'base64' ? 'base64' : 'utf8');
}

const parsed = (text: string, largeInteger?: typeof String): Json | undefined =>
  attempt<Json | undefined>(() => parseExact(text, largeInteger), undefined);

/** The header, name and first line of a field in a multipart body. */
export const multipartField = /(; name="([^"]*)"\r?\n\r?\n)(.*)/g;

/** HAR allows a list of the parts in place of the body. */
function multipartOf(params: readonly Json[], type: string): string {
  const [, boundary = ''] = /boundary="?([^";]+)/.exec(type) ?? [];
  const parts = params.map(fieldsOf).map(({ name, value, fileName, contentType }) => {
    const file = typeof fileName === 'string' ? `; filename="${fileName}"` : '';
    const ownType = textOf(contentType) === '' ? '' : `\r\nContent-Type: ${textOf(contentType)}`;
    return `--${boundary}\r\nContent-Disposition: form-data; name="${textOf(name)}"${file}${ownType}\r\n\r\n${textOf(value)}\r\n`;
  });
  return `${parts.join('')}--${boundary}--\r\n`;
}

function bodyOf(postData: Fields, type: string, folder: string): Exchange['body'] {
  const bytes = contentOf(postData, folder);
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const text = bytes.toString(encoding);
  const params = listOf(postData['params']);
  if (type.includes('x-www-form-urlencoded'))
    return { kind: 'form', value: text === '' ? pairsOf(params) : [...new URLSearchParams(text)] };
  if (text === '') return params.length === 0 ? null : { kind: 'raw', value: multipartOf(params, type), encoding };
  const value = encoding === 'utf8' ? parsed(text) : undefined;
  return value === undefined ? { kind: 'raw', value: text, encoding } : { kind: 'json', value };
}

/** The headers to send, with the type of the body. */
function headersOf(all: Pairs, method: string, postData: Fields): Map<string, string> {
  const headers = new Map(
    all.filter(([name]) => !ownHeaders.test(name) && !(method === 'GET' && cacheHeaders.test(name))),
  );
  const type = headers.get('content-type') ?? textOf(postData['mimeType']);
  if (type !== '')
    headers.set('content-type', type === 'multipart/form-data' ? `${type}; boundary=clew-boundary` : type);
  return headers;
}

function exchangeOf(entry: Fields, folder: string): readonly Exchange[] {
  const request = fieldsOf(entry['request']);
  const response = fieldsOf(entry['response']);
  const method = textOf(request['method']).toUpperCase();
  const url = URL.parse(textOf(request['url']));
  if (url?.protocol.startsWith('http') !== true || /^(?:HEAD|OPTIONS|CONNECT)$/.test(method)) return [];
  const status = Number(response['status']);
  const content = fieldsOf(response['content']);
  const type = textOf(content['mimeType']);
  const isAsset = assetType.test(type) || (assetPath.test(url.pathname) && !/json|html/.test(type));
  if (method === 'GET' && isAsset) return [];
  const all = pairsOf(request['headers']).map(([name, value]) => [name.toLowerCase(), value] as const);
  const sentCookies = all.flatMap(([name, value]) => (name === 'cookie' ? value.split(';').map(cookiePair) : []));
  const headers = new Headers();
  // Chrome joins several Set-Cookie headers by line breaks.
  for (const [name, value] of pairsOf(response['headers']))
    for (const line of value.split('\n')) attempt(() => headers.append(name, line), undefined);
  const text = contentOf(content, folder).toString();
  const postData = fieldsOf(request['postData']);
  const sentHeaders = headersOf(all, method, postData);
  const body = bodyOf(postData, sentHeaders.get('content-type') ?? '', folder);
  const lacksUpload =
    body?.kind === 'raw' && /filename="[^"]+"\r\n(?:.+\r\n)?\r\n(?:\(binary\))?\r\n--/.test(body.value);
  return [
    {
      method,
      url,
      headers: [...sentHeaders],
      cookies: sentCookies.length > 0 ? sentCookies : pairsOf(request['cookies']),
      body,
      response: { status: status === 304 ? 200 : status, headers, body: parsed(text, String) ?? text },
      graphql: body?.kind === 'json' ? graphqlOperation(body.value) : null,
      lacksContent: lacksUpload || (text === '' && !('text' in content) && type.includes('json') && status <= 201),
    },
  ];
}

export const isSuccess = ({ response: { status } }: Exchange): boolean => status >= 200 && status < 400;

function isUsable(exchange: Exchange): boolean {
  const { method, url, response } = exchange;
  if (!methods.includes(method) || toolPath.test(url.pathname)) return false;
  return isSuccess(exchange) || (method !== 'GET' && refusals.includes(response.status));
}

/** What the file lacks, and which updates are left out. They name no path, since a path may hold a secret. */
export function warningsOf({ exchanges, own }: Recording): readonly string[] {
  const omitted = exchanges.filter((one) => !own.has(one));
  const kinds = new Set(
    omitted.map((one) =>
      isSuccess(one) || isUsable(one) ? `${one.method} to ${one.url.origin}` : `status ${one.response.status}`,
    ),
  );
  const incomplete = exchanges.filter((one) => own.has(one) && one.lacksContent).length;
  return [
    ...(omitted.length === 0
      ? []
      : [`the trials omit ${count(omitted.length, 'recorded update')} (${[...kinds].slice(0, 5).join(', ')})`]),
    ...(incomplete === 0
      ? []
      : [
          `the recording lacks the response body or uploaded file of ${count(incomplete, 'request')}: "clew record" keeps them`,
        ]),
  ];
}

/** The requests to `origin`; by default to the one that got the most updates. */
export function readHar(path: string, origin?: string): Recording {
  if (!existsSync(path)) throw new UsageError(`there is no recording ${path}: make one with "clew record -- npm test"`);
  if (path.endsWith('.zip')) throw new UsageError(`${path} is an archive: unpack it, and name the .har file in it`);
  // The error of the parser would quote the file, which has secrets.
  const { entries } = fieldsOf(fieldsOf(parsed(readFileSync(path, 'utf8').replace(/^\uFEFF/, '')))['log']);
  if (!Array.isArray(entries)) throw new UsageError(`${path} is no HAR file: expected JSON with a list "log.entries"`);
  const startOf = (entry: Fields): number => Date.parse(textOf(entry['startedDateTime'])) || 0;
  const all = listOf(entries as Json)
    .map(fieldsOf)
    .toSorted((a, b) => startOf(a) - startOf(b))
    .flatMap((entry) => exchangeOf(entry, dirname(path)));
  // A test suite may start its server on a new port for each request.
  const siteOf = ({ url }: Exchange): string =>
    /^(?:localhost|127\.0\.0\.1|\[::1\])$/.test(url.hostname) && Number(url.port) >= 32_768
      ? 'a random port'
      : url.origin;
  const weightOf = (some: readonly Exchange[]): number =>
    some.filter(isSuccess).reduce((sum, { method }) => sum + (method === 'GET' ? 1 : 100), 0);
  const usable = all.filter(isUsable);
  const [most = []] = [...Map.groupBy(usable, siteOf).values()].toSorted((a, b) => weightOf(b) - weightOf(a));
  const own = new Set(
    origin === undefined ? most : usable.filter(({ url }) => url.origin === URL.parse(origin)?.origin),
  );
  if (![...own].some(isSuccess))
    throw new UsageError(`${path} has no successful request${origin === undefined ? '' : ` to ${origin}`}`);
  const isOmittedUpdate = (one: Exchange): boolean => one.method !== 'GET' && (origin === undefined || !isUsable(one));
  return { exchanges: all.filter((one) => own.has(one) || isOmittedUpdate(one)), own };
}

export const decoded = (text: string): string => attempt(() => decodeURIComponent(text), text);

/** The hidden fields and meta tags of a page, where CSRF tokens are. */
export function hiddenFields(page: string): Pairs {
  return (page.match(/<(?:input|meta)\b[^<>]*>/gi) ?? []).flatMap((tag) => {
    const attribute = (name: string): string | undefined =>
      new RegExp(`\\s(?:${name})=(["']?)(.*?)\\1(?=[\\s/>])`, 'i').exec(tag)?.[2];
    const name = attribute('name');
    const value = attribute('value|content');
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
}
