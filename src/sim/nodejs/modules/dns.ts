/** `node:dns`: Node's own code, evaluated for each process, resolving the names of the simulated network. */

import realDns from 'node:dns';
import { isIP } from 'node:net';
import { bindingOf } from '../../os/isolation/fence.ts';
import { caller, type Process } from '../../os/process.ts';
import { replaceMethod, type Method, type Replaced } from '../../os/isolation/replace.ts';
import { errnoOf } from '../../os/system-error.ts';
import type { Endpoint } from '../../os/net/udp.ts';
import { askServers, type RetryOptions, type Result } from './name-servers.ts';
import { natives, type Exports, type Require } from './natives/index.ts';

/** The latency of a lookup at the default resolver. */
const takesUs = 300;

/** A pending lookup. `oncomplete` gets an error code or 0, followed by the results. */
class Request {
  oncomplete: (...answer: readonly unknown[]) => void = () => undefined;
}

function answer(request: Request, find: (process: Process) => readonly unknown[]): 0 {
  const process = caller();
  process.awaits(takesUs, 'lookup', () => request.oncomplete(...find(process)));
  return 0;
}

/** Hosts have only IPv4 addresses, except for loopback. */
function addressOf(process: Process, name: string, family = 4): string | undefined {
  if (name === 'localhost') return family === 6 ? '::1' : '127.0.0.1';
  return family === 6 || isIP(name) !== 0 ? undefined : process.find(name)?.address;
}
const nameOf = (process: Process, address: string): string | undefined =>
  /^127\.|^::1$/.test(address) ? 'localhost' : process.find(address)?.name;

const getaddrinfo = (request: Request, name: string, family: number): 0 =>
  answer(request, (process) => {
    const address = addressOf(process, name, family);
    return address === undefined ? [errnoOf('EAI_NONAME')] : [0, [address]];
  });

const services: Readonly<Record<number, string>> = { 22: 'ssh', 80: 'http', 443: 'https' };
const getnameinfo = (request: Request, address: string, port: number): 0 =>
  answer(request, (process) => {
    const name = nameOf(process, address);
    return name === undefined ? [errnoOf('EAI_NONAME')] : [0, name, services[port] ?? String(port)];
  });

const real = bindingOf('cares_wrap');
/** Used only to validate settings; it never resolves a name. */
const checker = new realDns.Resolver();

/** The default name server's response. It knows only the names and addresses of simulated hosts. */
function defaultResult(process: Process, call: string, name: string): Result {
  const found = (call === 'getHostByAddr' ? nameOf : addressOf)(process, name);
  if (found === undefined) return ['ENOTFOUND'];
  if (call === 'queryAny') return [0, [{ address: found, ttl: 0, type: 'A' }]];
  return call === 'queryA' || call === 'getHostByAddr' ? [0, [found], [0]] : ['ENODATA'];
}

/**
 * Replaces the c-ares channel. The default name server responds in place of any server that is not a simulated host.
 */
class Channel {
  #servers: readonly Endpoint[] = [{ address: '10.0.0.254', port: 53 }];
  readonly #retryOptions: RetryOptions;
  /** The completion callback of each pending query. */
  readonly #open = new Map<Request, (result: Result) => void>();
  readonly setLocalAddress = checker.setLocalAddress.bind(checker);

  constructor(timeoutMs: number, rounds: number) {
    this.#retryOptions = { timeoutMs: timeoutMs < 0 ? 2000 : timeoutMs, rounds };
  }
  getServers(): readonly unknown[] {
    return this.#servers.map(({ address, port }) => [address, port]);
  }
  setServers(servers: readonly (readonly [number, string, number])[]): number {
    this.#servers = servers.map(([, address, port]) => ({ address, port }));
    return 0;
  }
  cancel(): void {
    for (const end of this.#open.values()) caller().awaits(0, 'lookup', () => end(['ECANCELLED']));
  }
  ask(call: string, request: Request, name: string): number {
    const process = caller();
    const isReverse = call === 'getHostByAddr';
    if (isReverse && isIP(name) === 0) return errnoOf('EINVAL');
    const done = (result: Result): void => {
      if (this.#open.delete(request)) request.oncomplete(...result);
    };
    // Port 53 on loopback counts as the default name server, as with Docker and systemd.
    const own = this.#servers.filter(({ address, port }) =>
      address.startsWith('127.') ? port !== 53 : process.find(address),
    );
    if (isReverse && own.length > 0 && isIP(name) === 6) process.refuse('asking a name server for an address of IPv6');
    const [type, queried] = isReverse
      ? ['PTR', `${name.split('.').toReversed().join('.')}.in-addr.arpa`]
      : [call.slice('query'.length).toUpperCase(), name];
    this.#open.set(request, own.length === 0 ? done : askServers(own, type, queried, this.#retryOptions, done));
    if (own.length === 0) process.awaits(takesUs, 'lookup', () => done(defaultResult(process, call, name)));
    return 0;
  }
}
const { prototype } = real['ChannelWrap'] as { readonly prototype: object };
for (const call of Object.getOwnPropertyNames(prototype).filter((name) => /^query|^getHost/.test(name))) {
  Reflect.set(Channel.prototype, call, function (this: Channel, request: Request, name: string) {
    return this.ask(call, request, name);
  });
}

const binding = {
  ...real,
  getaddrinfo,
  getnameinfo,
  ChannelWrap: Channel,
  GetAddrInfoReqWrap: Request,
  GetNameInfoReqWrap: Request,
  QueryReqWrap: Request,
};
const namesOf = natives('dns', () => ({ own: ['dns'], bindings: { cares_wrap: () => binding } }));

const initialized = (process: Process): Require =>
  process.own('resolver', () => {
    (namesOf(process)('internal/dns/utils')['initializeDns'] as () => void)();
    return namesOf(process);
  });
export const dns = (process: Process): Exports => initialized(process)('dns');
export const dnsPromises = (process: Process): Exports => initialized(process)('internal/dns/promises');

/**
 * Node's own modules resolve names with the real `dns.lookup`. Forward that to the program's module, which it may have
 * patched.
 */
export const names = (): readonly Replaced[] => [
  replaceMethod(realDns, 'lookup', (...given) => (dns(caller())['lookup'] as Method)(...given)),
];
