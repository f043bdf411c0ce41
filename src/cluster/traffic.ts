/**
 * Faults of the network match the addresses of nodes. A proxy, a masqueraded Service or a second network hides those. So each
 * machine records with whom it exchanges packets, which shows whether its server may have reached a peer in such a way.
 */

import type { NodeId } from '../definitions/protocol.ts';
import { bypassDoubt } from '../history/nemesis-record.ts';
import type { Edge } from './faults.ts';
import type { LocalPorts } from './open-ports.ts';

/** Where Clew's own pings arrive. No server listens here by default. */
export const pingPort = 47_100;

/** A flow is forgotten after this long without a packet. */
export const remembersMs = 30_000;

const families = [
  { match: 'ip', type: 'ipv4_addr' },
  { match: 'ip6', type: 'ipv6_addr' },
];
const sets = families.flatMap(({ match, type }) =>
  ['received', 'sent'].map((way) => ({ name: `${way}_${match}`, type })),
);

/**
 * For a table of the family inet. It records before the faults between nodes drop anything. TCP counts only when it is
 * answered, and so only on its way in. The ports 53 and 123 are those of names and of time.
 */
export const trafficRules = `${sets.map(({ name, type }) => `set ${name} { type inet_proto . ${type} . inet_service . inet_service; size 65535; flags dynamic, timeout; timeout ${remembersMs}ms; }`).join('\n  ')}
  chain received {
    type filter hook input priority -250; policy accept;
    iifname lo accept
    tcp flags rst accept
    meta l4proto != { tcp, udp } accept
    th sport { 53, 123 } accept
    ${families.map(({ match }) => `update @received_${match} { meta l4proto . ${match} saddr . th sport . th dport }`).join('\n    ')}
  }
  chain sent {
    type filter hook output priority -250; policy accept;
    oifname lo accept
    meta l4proto != udp accept
    th dport { 53, 123 } accept
    ${families.map(({ match }) => `update @sent_${match} { meta l4proto . ${match} daddr . th dport . th sport }`).join('\n    ')}
  }`;

export interface Flow {
  readonly protocol: 'tcp' | 'udp';
  readonly isSent: boolean;
  /** Of the other end. */
  readonly host: string;
  readonly port: number;
  readonly localPort: number;
}

const element = /((?:[\w.:]+ \. )+\d+)(?: timeout \w+)? expires (?:(\d+)s)?(?:(\d+)ms)?/g;

/** The fields of each element that a packet has updated in the last `withinMs`, from nft's listing of a set. */
export const recentElements = (listing: string, withinMs: number): readonly (readonly string[])[] =>
  [...listing.matchAll(element)].flatMap(([, fields = '', s = 0, ms = 0]) =>
    remembersMs - 1000 * Number(s) - Number(ms) > withinMs ? [] : [fields.split(' . ')],
  );

/** The flows with a packet in the last `withinMs`, except pings. */
export async function readFlows(
  nft: (script: string) => Promise<string>,
  table: string,
  withinMs: number,
): Promise<readonly Flow[]> {
  const listing = await nft(`list table inet ${table}\n`);
  const flows = listing.split(/^\s*set /m).flatMap((set) =>
    recentElements(set, withinMs).map(([protocol = '', host = '', port, localPort]): Flow => ({
      // Without /etc/protocols, nft prints numbers.
      protocol: ['tcp', '6'].includes(protocol) ? 'tcp' : 'udp',
      isSent: set.startsWith('sent'),
      host,
      port: Number(port),
      localPort: Number(localPort),
    })),
  );
  return flows.filter(({ port, localPort }) => port !== pingPort && localPort !== pingPort);
}

/** What one node's machine has recorded. */
export interface Traffic {
  readonly addresses: readonly string[];
  /** Without those of Clew's agents. */
  readonly flows: readonly Flow[];
  readonly ports: LocalPorts;
  /** The ports to which health checks connect. */
  readonly probedPorts?: readonly number[];
}

/** A node's flows with machines that are no nodes. */
interface Elsewhere {
  /** Those that its machine has begun. A connection that has been closed no longer shows which process has made it. */
  readonly called: readonly Flow[];
  /** Those of them that are certainly the server's. */
  readonly calledByServer: readonly Flow[];
  /** Those that others have begun with its server. */
  readonly accepted: readonly Flow[];
}

export function elsewhere({ flows, ports }: Traffic, ofNodes: ReadonlySet<string>): Elsewhere {
  const [listening, ofServer] = [new Set(ports.listening), ports.ofServer && new Set(ports.ofServer)];
  const keyOf = ({ protocol, localPort }: Flow): string => `${protocol} ${localPort}`;
  const isOfServer = (flow: Flow): boolean => ofServer?.has(keyOf(flow)) ?? true;
  const others = flows.filter(({ host }) => !ofNodes.has(host));
  const called = others.filter((flow) => (flow.protocol === 'udp' ? flow.isSent : !listening.has(keyOf(flow))));
  const accepted = others.filter((flow) => !flow.isSent && listening.has(keyOf(flow)) && isOfServer(flow));
  return { called, calledByServer: called.filter(isOfServer), accepted };
}

export const endpointOf = ({ host, port }: Flow): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/**
 * As `NetworkFaults.bypass`. Traffic may pass between two nodes if one calls another machine, and another machine calls the
 * other. Where the servers make no use of the direct links, it may also pass a machine that both call. Silent nodes have no
 * such way. Calls from `clients`, the addresses of the control node, count only if a node has called there too.
 */
export function findBypass(
  traffic: ReadonlyMap<NodeId, Traffic>,
  edges: readonly Edge[],
  clients: readonly string[] = [],
): string | null {
  const ofNodes = new Set([...traffic.values()].flatMap(({ addresses }) => addresses));
  const sides = new Map([...traffic].map(([node, own]) => [node, elsewhere(own, ofNodes)]));
  const pairs = edges.flatMap(([from, to]): Edge[] => [
    [from, to],
    [to, from],
  ]);
  const usesLinks = pairs.some(([from, to]) =>
    traffic.get(to)?.flows.some(({ host, isSent }) => !isSent && traffic.get(from)?.addresses.includes(host)),
  );
  for (const [from, to] of pairs) {
    const [caller, callee] = [sides.get(from), sides.get(to)];
    if (caller === undefined || callee === undefined || caller.called.length === 0) continue;
    const probed = usesLinks ? (traffic.get(to)?.probedPorts ?? []) : [];
    const toClients = caller.called.find(({ host }) => clients.includes(host));
    for (const { host, localPort } of callee.accepted) {
      const call = clients.includes(host) ? toClients : (caller.calledByServer[0] ?? caller.called[0]);
      if (call !== undefined && !probed.includes(localPort))
        return `${bypassDoubt}: ${from} talked to ${endpointOf(call)}, and ${host} to port ${localPort} of ${to}`;
    }
    const ofCallee = new Set(callee.calledByServer.map(({ host }) => host));
    const shared = usesLinks ? undefined : caller.calledByServer.find(({ host }) => ofCallee.has(host));
    if (shared !== undefined)
      return `${bypassDoubt}: ${from} and ${to} sent each other nothing, but both talked to ${shared.host}`;
  }
  return null;
}
