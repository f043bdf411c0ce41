/** `node:dns` for the names of a simulated network. */

import realDns from 'node:dns';
import { isIP } from 'node:net';
import { promisable } from '../callable.ts';
import { caller } from '../process.ts';
import { invalidType, networkError, nodeError } from '../system-error.ts';
import { replaceMethod, type Method, type Replaced } from '../replace.ts';
import { refusal, refusing, type Module } from './refused.ts';

interface Options {
  readonly family?: number | string;
  readonly all?: boolean;
}
type Done = (thrown: Error | null, ...found: readonly unknown[]) => void;
export type Lookup = (name: string, options: Options, done: Done) => void;

/** How long a resolver takes that has the name. */
const takesUs = 300;

interface Found {
  readonly address: string;
  readonly family: 4 | 6;
}
/** Machines have addresses of IPv4 only, but for themselves. */
function addressOf(name: string, isIPv6: boolean): Found {
  const family = isIP(name);
  if (family === 4 || family === 6) return { address: name, family };
  if (name === '' || name === 'localhost')
    return isIPv6 ? { address: '::1', family: 6 } : { address: '127.0.0.1', family: 4 };
  const host = isIPv6 ? undefined : caller().find(name);
  if (host !== undefined) return { address: host.address, family: 4 };
  throw networkError('ENOTFOUND', 'getaddrinfo', name, { hostname: name });
}

/** Tells what `find` returns or throws, when the answer has come. */
function answer<Value>(name: string, find: () => Value, done: (thrown: Error | null, found?: Value) => void): void {
  const process = caller();
  process.ref();
  process.after(isIP(name) === 0 ? takesUs : 0, 'lookup', () => {
    process.unref();
    let found: Value;
    try {
      found = find();
    } catch (thrown) {
      done(thrown as Error);
      return;
    }
    done(null, found);
  });
}

export const lookUp: Lookup = (name, options, done) => {
  answer(
    name,
    () => addressOf(name, options.family === 6 || options.family === 'IPv6'),
    (thrown, found) => {
      if (thrown !== null) done(thrown);
      else if (options.all === true) done(null, [found]);
      else done(null, found?.address, found?.family);
    },
  );
};

const promised = (name: string, options: Options): Promise<unknown> =>
  new Promise((resolve, reject) => {
    lookUp(name, options, (thrown, found, family) => {
      if (thrown !== null) reject(thrown);
      else resolve(options.all === true ? found : { address: found, family });
    });
  });

function optionsOf(name: unknown, given: unknown): Options {
  if (name && typeof name !== 'string') throw invalidType('hostname', 'of type string', name);
  if (!/^(?:object|number|undefined)$/.test(typeof given))
    throw invalidType('options', 'of type object or integer', given);
  const options: Options = typeof given === 'object' && given !== null ? given : { family: Number(given ?? 0) };
  if (/^(?:0|(?:IPv)?[46])$/.test(String(options.family ?? 0))) return options;
  const message = `The property 'options.family' must be one of: 0, 4, 6. Received ${options.family}`;
  throw nodeError('ERR_INVALID_ARG_VALUE', message, TypeError);
}

/** What name servers are asked for, and how Node calls that. They know the addresses of machines, and nothing else of them. */
const queries = {
  ...{ A: 'queryA', AAAA: 'queryAaaa', CAA: 'queryCaa', CNAME: 'queryCname', MX: 'queryMx', NAPTR: 'queryNaptr' },
  ...{ NS: 'queryNs', PTR: 'queryPtr', SOA: 'querySoa', SRV: 'querySrv', TLSA: 'queryTlsa', TXT: 'queryTxt' },
} as const;
type Kind = keyof typeof queries;

/** `isCancelled` is asked when the answer comes. */
function query(kind: Kind, name: string, options: unknown, done: Done, isCancelled = (): boolean => false): void {
  const isTimed = (options as { readonly ttl?: boolean } | undefined)?.ttl === true;
  const find = (): readonly unknown[] => {
    const host = isIP(name) === 0 ? caller().find(name) : undefined;
    const address = name === 'localhost' ? '127.0.0.1' : host?.address;
    const code = isCancelled() ? 'ECANCELLED' : address === undefined ? 'ENOTFOUND' : kind === 'A' ? null : 'ENODATA';
    if (code !== null) throw networkError(code, queries[kind], name, { errno: undefined, hostname: name });
    return [isTimed ? { address, ttl: 0 } : address];
  };
  answer('', find, done);
}

/** The functions that ask name servers. `resolveAny` and `reverse` are refused. */
function resolving(isCancelled?: () => boolean): Module {
  const checked =
    (ask: (name: string, options: unknown, done: Done) => void) =>
    (name: unknown, ...rest: readonly unknown[]): void => {
      const done = rest.at(-1);
      if (typeof name !== 'string') throw invalidType('name', 'of type string', name);
      if (typeof done !== 'function') throw invalidType('callback', 'of type function', done);
      ask(name, rest.length > 1 ? rest[0] : undefined, done as Done);
    };
  const of = (kind: Kind) => checked((name, options, done) => query(kind, name, options, done, isCancelled));
  const names = Object.keys(realDns).filter((name) => /^(?:resolve|reverse)/.test(name));
  return {
    ...Object.fromEntries(names.map((name) => [name, checked(refusal(`dns.${name}`))])),
    ...Object.fromEntries(
      Object.entries(queries).map(([kind, call]) => [
        { A: 'resolve4', AAAA: 'resolve6' }[kind] ?? call.replace('query', 'resolve'),
        of(kind as Kind),
      ]),
    ),
    resolve(name: unknown, ...rest: readonly unknown[]): void {
      const kind = rest.length > 1 ? rest[0] : 'A';
      if (typeof kind !== 'string') throw invalidType('rrtype', 'of type string', kind);
      if (kind in queries) of(kind as Kind)(name, rest.at(-1));
      else if (kind === 'ANY') caller().refuse(`dns.resolve for ${kind}`);
      else throw nodeError('ERR_INVALID_ARG_VALUE', `The argument 'rrtype' is invalid. Received '${kind}'`, TypeError);
    },
  };
}

type Call = (...given: readonly unknown[]) => unknown;
/** The same functions with promises. */
const promising = (calls: Module): Module =>
  Object.fromEntries(
    Object.entries(calls).map(([name, call]) => [
      name,
      (...given: readonly unknown[]) => {
        const { promise, resolve, reject } = Promise.withResolvers();
        try {
          (call as Call)(...given, (thrown: Error | null, found: unknown) =>
            thrown === null ? resolve(found) : reject(thrown),
          );
        } catch (thrown) {
          // Node throws at once for wrong arguments.
          if (thrown instanceof TypeError) throw thrown;
          reject(thrown);
        }
        return promise;
      },
    ]),
  );

/** It is never asked for a name, and complains of wrong settings. */
const checker = new realDns.Resolver();

/** The one name server answers for all others, but can't answer for one that runs in the simulation. */
function setServers(servers: readonly string[]): void {
  checker.setServers(servers);
  const own = checker.getServers().find((server) => /^127\..*:/.test(server));
  if (own !== undefined) caller().refuse(`the name server ${own}`);
}

const settings = {
  setDefaultResultOrder: () => undefined,
  getDefaultResultOrder: () => 'verbatim',
  setServers,
  getServers: () => ['10.0.0.254'],
};

const resolverWith = (adapt: (calls: Module) => Module) =>
  class Resolver {
    readonly getServers = settings.getServers;
    readonly setServers = settings.setServers;
    constructor() {
      let cancelled = 0;
      // Each query has to be told from those after the next `cancel`.
      const asking = (name: string): Call => {
        return (...given) => {
          const before = cancelled;
          return (adapt(resolving(() => cancelled !== before))[name] as Call)(...given);
        };
      };
      const cancel = (): void => {
        cancelled++;
      };
      Object.assign(this, Object.fromEntries(Object.keys(resolving()).map((name) => [name, asking(name)])), { cancel });
    }
    /** A machine has one. */
    setLocalAddress(ipv4?: string, ipv6?: string): void {
      checker.setLocalAddress(ipv4, ipv6);
    }
  };

export const dnsPromises = {
  ...refusing('dns.promises', realDns.promises),
  ...promising(resolving()),
  ...settings,
  Resolver: resolverWith(promising),
  lookup: (name: string, options?: unknown) => promised(name, optionsOf(name, options)),
};

/** Whatever else there is. */
const refused = Object.fromEntries(
  Object.entries(realDns).map(([name, value]: [string, unknown]) => [
    name,
    typeof value === 'function' ? refusal(`dns.${name}`) : value,
  ]),
);

export const dns = {
  ...refused,
  ...resolving(),
  ...settings,
  Resolver: resolverWith((calls) => calls),
  promises: dnsPromises,
  lookup: promisable((name: string, options: unknown, heard?: unknown) => {
    const [asked, done] = typeof options === 'function' ? [{}, options] : [options, heard];
    const checked = optionsOf(name, asked);
    if (typeof done !== 'function') throw invalidType('callback', 'of type function', done);
    lookUp(name, checked, done as Done);
  }, realDns.lookup),
};

/** Node's own modules ask for the addresses of names there. */
export const names = (): readonly Replaced[] => [replaceMethod(realDns, 'lookup', dns.lookup as Method)];
