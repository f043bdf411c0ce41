/** `node:dns` is Node's own, evaluated for each process, over the names of a simulated network. */

import realDns from 'node:dns';
import { isIP } from 'node:net';
import { bindingOf } from '../fence.ts';
import { caller, type Process } from '../process.ts';
import { replaceMethod, type Method, type Replaced } from '../replace.ts';
import { errnoOf } from '../system-error.ts';
import { natives, type Exports } from './natives/index.ts';

/** How long a resolver takes that has the name. */
const takesUs = 300;

/** Node's question. It gets an error or 0, and then what was found. */
class Request {
  oncomplete: (...answer: readonly unknown[]) => void = () => undefined;
}

function answer(request: Request, find: (process: Process) => readonly unknown[]): 0 {
  const process = caller();
  process.awaits(takesUs, 'lookup', () => request.oncomplete(...find(process)));
  return 0;
}

/** Machines have addresses of IPv4 only, but for themselves. */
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
/** It is never asked for a name, and complains of wrong settings. */
const checker = new realDns.Resolver();

/** The one name server answers for all others. It knows the names and addresses of machines, and nothing else of them. */
class Channel {
  #servers: readonly (readonly [string, number])[] = [['10.0.0.254', 53]];
  #cancelled = 0;
  readonly setLocalAddress = checker.setLocalAddress.bind(checker);
  getServers(): readonly unknown[] {
    return this.#servers.map((server) => [...server]);
  }
  setServers(servers: readonly (readonly [number, string, number])[]): number {
    const own = servers.find(([, address, port]) => address.startsWith('127.') && port !== 53);
    if (own !== undefined) caller().refuse(`the name server ${own[1]}:${own[2]}`);
    this.#servers = servers.map(([, address, port]) => [address, port]);
    return 0;
  }
  cancel(): void {
    this.#cancelled++;
  }
  ask(call: string, request: Request, name: string): number {
    const before = this.#cancelled;
    if (call === 'getHostByAddr' && isIP(name) === 0) return errnoOf('EINVAL');
    return answer(request, (process) => {
      const found = (call === 'getHostByAddr' ? nameOf : addressOf)(process, name);
      if (before !== this.#cancelled) return ['ECANCELLED'];
      if (found === undefined) return ['ENOTFOUND'];
      if (call === 'queryAny') return [0, [{ address: found, ttl: 0, type: 'A' }]];
      return call === 'queryA' || call === 'getHostByAddr' ? [0, [found], [0]] : ['ENODATA'];
    });
  }
}
const { prototype } = real['ChannelWrap'] as { readonly prototype: object };
for (const call of Object.getOwnPropertyNames(prototype).filter((name) => /^query|^getHost/.test(name))) {
  Reflect.set(Channel.prototype, call, function (this: Channel, request: Request, name: string) {
    return this.ask(call, request, name);
  });
}

const binding = {
  ...{ ...real, getaddrinfo, getnameinfo, ChannelWrap: Channel },
  ...{ GetAddrInfoReqWrap: Request, GetNameInfoReqWrap: Request, QueryReqWrap: Request },
};
const namesOf = natives('dns', () => ({ own: ['dns'], bindings: { cares_wrap: () => binding } }));

export const dns = (process: Process): Exports =>
  process.own('node:dns', () => {
    (namesOf(process)('internal/dns/utils')['initializeDns'] as () => void)();
    return namesOf(process)('dns');
  });

/** Node's own modules ask for the addresses of names there. The program may have put another function into its module. */
export const names = (): readonly Replaced[] => [
  replaceMethod(realDns, 'lookup', (...given) => (dns(caller())['lookup'] as Method)(...given)),
];
