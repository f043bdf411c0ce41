/** Makes an operation of each request of a recording. Values from earlier responses become its arguments. */

import { callingModule } from '../../definitions/define.ts';
import { resultOf } from '../../definitions/operations/helpers.ts';
import type { AnyOperation, Http } from '../../definitions/operations/promises.ts';
import { UsageError } from '../../core/errors.ts';
import { fieldsOf, isFields, isList, jsonText, listOf, type Json } from '../../core/json.ts';
import { secretsIn } from './find-secrets.ts';
import { mapLiterals } from './graphql.ts';
import {
  decoded,
  isSuccess,
  multipartField,
  readHar,
  warningsOf,
  type Exchange,
  type Pairs,
  type Recording,
} from './har.ts';
import { Sources, valuesOf, type Source, type Use } from './references.ts';
import {
  fieldName,
  isRead,
  isSelected,
  leavesOf,
  pathBeside,
  resultOfRequest,
  send,
  type RequestOperations,
  type Selection,
} from './request.ts';
import { checkArguments } from '../../core/inputs/check.ts';

/** The options of `fromHar`. */
export interface HarOptions extends Selection {
  /** The service in the recording, such as `http://localhost:3000`. Default: the one that got the most updates. */
  readonly origin?: string;
  /**
   * Whether `Host`, `Origin` and `Referer` are sent as recorded, or name the node. Default: `recorded`, except for a
   * recording over HTTPS, whose origin a service on plain HTTP would refuse.
   */
  readonly host?: 'recorded' | 'node';
}

/** Gives the value to send in place of a recorded one. Null: there is none. */
type Fill = (use: Use) => Json;

type FillText = (use: Use) => string;

const filledFields = (pairs: Pairs, text: FillText): string =>
  new URLSearchParams(
    pairs.map(([name, value]): [string, string] => [name, text({ place: 'field', name, value })]),
  ).toString();

function filledBody({ body, graphql }: Exchange, text: FillText): string | Buffer | undefined {
  const field = (name: string, value: string): string => text({ place: 'field', name, value });
  const json = (value: Json, name: string, depth: number): Json => {
    if (isList(value)) return value.map((part) => json(part, name, depth));
    if (isFields(value))
      return Object.fromEntries(Object.entries(value).map(([inner, part]) => [inner, json(part, inner, depth + 1)]));
    if (value === null || typeof value === 'boolean') return value;
    if (graphql !== null && depth === 1 && name === 'query') return mapLiterals(String(value), field);
    const sent = field(name, String(value));
    if (typeof value === 'string' || Number.isNaN(Number(sent))) return sent;
    return /^-?\d{16,}$/.test(sent) ? BigInt(sent) : Number(sent);
  };
  if (body === null) return undefined;
  if (body.kind === 'json') return jsonText(json(body.value, '', 0));
  if (body.kind === 'form') return filledFields(body.value, text);
  // A value without a name is recognised only if it is long.
  const raw = body.value
    .replaceAll(/[\w.~+/=-]{8,}/g, (value) => field('', value))
    .replaceAll(multipartField, (all, header: string, name: string, value: string) =>
      /^\d{1,7}$/.test(value) ? header + field(name, value) : all,
    );
  return body.encoding === 'utf8' ? raw : Buffer.from(raw, body.encoding);
}

/** The recorded request, with each value passed through `fill`. */
function filled(exchange: Exchange, fill: Fill) {
  const { url, headers, cookies } = exchange;
  const text: FillText = (use) => String((fill(use) as string | null) ?? use.value);
  const header = (name: string, word: string): string => {
    const sent = text({ place: 'header', name, value: word });
    // A client may make an ETag by quoting a version from a body.
    return sent === word && name === 'if-match'
      ? word.replace(/(?<=").+(?=")/, (value) => text({ place: 'header', name, value }))
      : sent;
  };
  const segments = url.pathname.split('/').map((segment, i, all) => {
    const made = text({ place: 'path', name: all[i - 1] ?? '', value: decoded(segment) });
    return made === decoded(segment) ? segment : encodeURIComponent(made);
  });
  const query = filledFields([...url.searchParams], text);
  const cookie = cookies.flatMap(([name, value]) => {
    const made = fill({ place: 'cookie', name, value });
    return made === null ? [] : [`${name}=${made as string}`];
  });
  const lastWords = headers.map(([name, value]): [string, string] => [
    name,
    value.replace(/\S+$/, (word) => header(name, word)),
  ]);
  return {
    path: segments.join('/') + (query === url.searchParams.toString() ? url.search : `?${query}`),
    headers: Object.fromEntries([
      ...lastWords,
      ...(cookie.length === 0 ? [] : [['cookie', cookie.join('; ')] as const]),
    ]),
    body: filledBody(exchange, text),
  };
}

const keyOf = ({ place, name, value }: Use): string => `${place} ${name} ${value}`;
/** A reference names its part by a path with dots. */
const refName = ({ path }: Pick<Source, 'path'>): string => path.join('/').replaceAll('.', '_');

interface Linked {
  readonly exchange: Exchange;
  /** Its method and path. */
  readonly route: string;
  /** The route, and for GraphQL the operation. */
  readonly name: string;
  readonly isRead: boolean;
  /** By use. */
  readonly links: ReadonlyMap<string, Source>;
  /** The values of its response that later requests need. */
  readonly needed: Set<string>;
  /** Equal for requests that send the same. */
  readonly signature: string;
}

function link(exchange: Exchange, sources: Sources, secrets: ReadonlySet<string>, options: HarOptions): Linked {
  const links = new Map<string, Source>();
  const template = filled(exchange, (use) => {
    const source = sources.find(use);
    if (source !== undefined) links.set(keyOf(use), source);
    return source === undefined ? use.value : `${source.request}/${refName(source)}`;
  });
  const segments = exchange.url.pathname.split('/').map((segment, i, all) => {
    const source = links.get(keyOf({ place: 'path', name: all[i - 1] ?? '', value: decoded(segment) }));
    if (source !== undefined) return `:${source.path.length === 1 ? 'id' : fieldName(source.path)}`;
    return secrets.has(decoded(segment)) && !/^[a-z-]+$/.test(segment) ? ':secret' : segment;
  });
  const { authorization, cookie } = template.headers as Readonly<Record<string, string | undefined>>;
  const signature = JSON.stringify([
    exchange.method,
    template.path,
    template.body?.toString('latin1'),
    authorization,
    cookie,
  ]);
  const { method, graphql } = exchange;
  const route = `${method} ${segments.join('/')}`;
  const name = graphql === null ? route : `${route} ${graphql.name}`;
  return {
    exchange,
    route,
    name,
    isRead: graphql?.isQuery === true || isRead(name, options),
    links,
    needed: new Set(),
    signature,
  };
}

/** A suite that empties its database between tests signs up the same user again, which one replay can't. */
const hasPassword = ({ body }: Exchange): boolean =>
  body?.kind === 'json' && leavesOf(body.value).some(({ path }) => /password/i.test(fieldName(path)));

/** The requests that `skip` and `only` select, and the warnings about them. */
function linkAll({ exchanges, own }: Recording, secrets: ReadonlySet<string>, options: HarOptions) {
  const selected: Exchange[] = [];
  const all: Linked[] = [];
  const sources = new Sources();
  const firstWith = new Map<string, number>();
  for (const exchange of exchanges) {
    const linked = link(exchange, sources, secrets, options);
    if (!isSelected([linked.name, linked.route], options)) continue;
    selected.push(exchange);
    if (!own.has(exchange)) continue;
    const first = firstWith.get(linked.signature);
    // Trials repeat each update anyway.
    if (!isSuccess(exchange) && (first !== undefined || linked.isRead)) continue;
    const request = (hasPassword(exchange) ? first : undefined) ?? all.push(linked) - 1;
    for (const source of linked.links.values()) all[source.request]?.needed.add(refName(source));
    if (!isSuccess(exchange)) continue;
    firstWith.set(linked.signature, first ?? request);
    sources.add(exchange, request);
  }
  return { requests: all, warnings: warningsOf({ exchanges: selected, own }) };
}

/** What all operations of a recording share. */
interface Shared extends Pick<HarOptions, 'host'> {
  readonly nameOf: (request: number) => string;
  /** The recording has no cookies, perhaps because a browser omitted them. So each client keeps its own. */
  readonly keepsCookies: boolean;
}

function operationOf({ exchange, links, needed, isRead: readOnly }: Linked, shared: Shared): AnyOperation {
  const { method, url } = exchange;
  const { nameOf, keepsCookies, host = url.protocol === 'http:' ? 'recorded' : 'node' } = shared;
  const used = [
    ...new Map(Array.from(links.values(), (source) => [`${source.request} ${refName(source)}`, source])).values(),
  ];
  const call = async (http: Http, ...args: readonly unknown[]): Promise<Json> => {
    const { path, headers, body } = filled(exchange, (use) => {
      const source = links.get(keyOf(use));
      if (source === undefined) return use.value;
      return args[used.findIndex((one) => one.request === source.request && refName(one) === refName(source))] as Json;
    });
    const addressed =
      host === 'node' ? { headers, sameOrigin: url.origin } : { headers: { ...headers, host: url.host } };
    const response = await send(http, method, path, body, { ...addressed, raw: true, cookies: keepsCookies, readOnly });
    const refs = valuesOf(response).filter((leaf) => needed.has(refName(leaf)));
    return resultOfRequest(response, Object.fromEntries(refs.map((leaf) => [refName(leaf), leaf.value])));
  };
  return { arguments: used.map((source) => resultOf(nameOf(source.request), `$refs.${refName(source)}`)), call };
}

const summaryOf = ({ method, url, body }: Exchange) => ({
  line: `${method} ${url.origin}${url.pathname}${url.search}`,
  body: body?.kind === 'json' ? body.value : body?.kind === 'form' ? Object.fromEntries(body.value) : null,
});

/** The token endpoint of OAuth does several jobs. Under one name, a known race of one would hide those of the others. */
function withGrantTypes(all: readonly Linked[]): readonly Linked[] {
  const typeOf = ({ exchange }: Linked): string | undefined => {
    const type = fieldsOf(summaryOf(exchange).body)['grant_type'];
    return typeof type === 'string' ? /\w+$/.exec(type.replaceAll('-', '_'))?.[0] : undefined;
  };
  const hasSeveral = new Set(all.flatMap((one) => typeOf(one) ?? [])).size > 1;
  return all.map((one) => {
    const type = hasSeveral ? typeOf(one) : undefined;
    return type === undefined ? one : { ...one, name: `${one.route} ${type}` };
  });
}

/** Tells requests of one name apart by `#2`, `#3`, …: first those that succeeded. */
function numbered(all: readonly Linked[], field: 'name' | 'route'): ReadonlyMap<Linked | undefined, string> {
  const sorted = all.toSorted((a, b) => Number(isSuccess(b.exchange)) - Number(isSuccess(a.exchange)));
  const groups = [...Map.groupBy(sorted, (one) => one[field])];
  return new Map(groups.flatMap(([name, group]) => group.map((one, i) => [one, i === 0 ? name : `${name} #${i + 1}`])));
}

/** The fields of a request's query and body. Secrets, and values from responses, which each run has anew, are `…`. */
function fieldsSent({ exchange, links }: Linked, secrets: readonly string[]): ReadonlySet<string> {
  const fields = new Set<string>();
  filled(exchange, (use) => {
    if (use.place !== 'field' || use.name === '') return use.value;
    const isHidden = links.has(keyOf(use)) || secrets.some((secret) => String(use.value).includes(secret));
    fields.add(`${use.name}=${isHidden ? '…' : use.value}`);
    return use.value;
  });
  // Flags never refer to a response, so `filled` skips them.
  for (const [name, value] of Object.entries(exchange.body?.kind === 'json' ? fieldsOf(exchange.body.value) : {}))
    if (value === null || typeof value === 'boolean') fields.add(`${name}=${value}`);
  return fields;
}

/** For each request, its fields that not all requests of its name have. */
function distinctions(all: readonly Linked[], secrets: readonly string[]): ReadonlyMap<Linked, string> {
  const found = new Map<Linked, string>();
  for (const group of Map.groupBy(all, ({ name }) => name).values()) {
    if (group.length < 2) continue;
    const sent = group.map((one) => [one, [...fieldsSent(one, secrets)]] as const);
    const uses = Map.groupBy(
      sent.flatMap(([, fields]) => fields),
      String,
    );
    for (const [one, fields] of sent) {
      const own = fields.filter((field) => uses.get(field)?.length !== group.length);
      if (own.length > 0) found.set(one, own.join(', '));
    }
  }
  return found;
}

/**
 * The operations of a service, from a HAR file as browsers, Playwright and `clew record` write it. `path` is relative to
 * the definition. Ids, tokens and cookies refer to the responses that gave them.
 */
export function fromHar(path: string, options: HarOptions = {}): RequestOperations {
  [path, options] = checkArguments('fromHar', [path, options]);
  const recording = readHar(pathBeside(callingModule(), path), options.origin);
  const exchanges = [...recording.own];
  const secrets = [...new Set(exchanges.flatMap(secretsIn))];
  const { requests, warnings } = linkAll(recording, new Set(secrets), options);
  const all = withGrantTypes(requests);
  if (all.length === 0) throw new UsageError(`"skip" and "only" leave no request of ${path}`);
  const alike = Map.groupBy(all, ({ signature }) => signature);
  const kept = all.filter(
    (one) => one.exchange.method !== 'GET' || one.needed.size > 0 || alike.get(one.signature)?.[0] === one,
  );
  const names = numbered(kept, 'name');
  const routes = numbered(kept, 'route');
  const distinct = distinctions(kept, secrets);
  const shared: Shared = {
    ...options,
    nameOf: (request) => names.get(all[request]) ?? '',
    keepsCookies: exchanges.every(
      ({ cookies, response }) => cookies.length === 0 && !response.headers.has('set-cookie'),
    ),
  };
  const operations = kept.map((one) => {
    const { response, graphql } = one.exchange;
    const ofGraphql = graphql && {
      isGraphqlSuccess: listOf(fieldsOf(response.body)['errors']).length === 0,
    };
    return [
      names.get(one),
      {
        ...operationOf(one, shared),
        recorded: {
          status: response.status,
          request: summaryOf(one.exchange),
          secrets,
          warnings,
          distinction: distinct.get(one),
          ...(one.name !== one.route && { formerName: routes.get(one) }),
          ...ofGraphql,
        },
      },
    ];
  });
  return Object.fromEntries(operations) as RequestOperations;
}
