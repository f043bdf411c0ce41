/** The nftables table of a pod's agent. It cuts the pod off from its peers, from everything, or from the API server. */

import type { TcpAddress } from '../local-ports.ts';
import { hostTable } from '../ssh/network.ts';
import { readFlows, type Flow } from '../traffic.ts';
import type { PodAgent } from './agent-containers.ts';
import type { ClientPorts } from './client-ports.ts';

export const tableName = 'clew_pod';
const table = `inet ${tableName}`;

/** The rules act only while the set `lease` has its elements. So the kernel ends all faults if the agent and its guard die. */
const leaseMs = 20_000;
const renewalMs = leaseMs / 5;
const unlessLeased = 'meta nfproto != @lease accept';

export const leaseScript = (ms = leaseMs): string =>
  `flush set ${table} lease\nadd element ${table} lease { ipv4 timeout ${ms}ms, ipv6 timeout ${ms}ms }\n`;

/** IPv6 finds its neighbours by packets that a firewall sees, unlike ARP. */
const neighbours = 'icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } accept';

/** `own` has the ports that this pod's agent holds for clients, and `clients` those of all agents. */
export const podTable = `${hostTable(tableName, {
  sets: [
    'lease { type nf_proto; flags timeout; }',
    'own { type inet_service; }',
    'clients { type ipv4_addr . inet_service; }',
  ],
  spared: [unlessLeased, 'tcp dport @own accept', 'ip saddr . tcp sport @clients accept'],
})}
table ${table} {
  counter to_api_server { }
  chain block_input { }
  chain block_output { }
  chain all_input {
    type filter hook input priority -300; policy accept;
    ${unlessLeased}
    iifname lo accept
    tcp dport @own accept
    ${neighbours}
    jump block_input
  }
  chain all_output {
    type filter hook output priority -300; policy accept;
    ${unlessLeased}
    oifname lo accept
    tcp sport @own accept
    ${neighbours}
    jump block_output
  }
}
`;

/** Removes the table, if it exists. */
export const removalScript = `add table ${table}; delete table ${table}`;

const fill = (set: string, elements: readonly (string | number)[]): string =>
  `flush set ${table} ${set}\n${elements.length === 0 ? '' : `add element ${table} ${set} { ${elements.join(', ')} }\n`}`;

const sparingScript = (own: readonly number[], clients: readonly TcpAddress[]): string =>
  fill('own', own) +
  fill(
    'clients',
    clients.map(({ host, port }) => `${host} . ${port}`),
  );

export interface Blocks {
  /** `refuse` resets each connection, as a machine without a server would. `drop` is silent. */
  readonly all: 'refuse' | 'drop' | null;
  readonly apiServer: readonly TcpAddress[];
}

/** Replaces the blocks in one transaction. */
export function blockScript({ all, apiServer }: Blocks): string {
  const input: string[] = [];
  const output: string[] = [];
  for (const { host, port } of apiServer) {
    const family = host.includes(':') ? 'ip6' : 'ip';
    const [from, to] = [`${family} saddr ${host} tcp sport ${port}`, `${family} daddr ${host} tcp dport ${port}`];
    input.push(`${from} tcp flags psh counter name to_api_server`, `${from} drop`);
    output.push(`${to} tcp flags & (syn | psh) != 0 counter name to_api_server`, `${to} drop`);
  }
  if (all === 'refuse') {
    // The peers of a killed server have to learn that their connections are gone.
    input.push('tcp flags rst accept', 'meta l4proto tcp reject with tcp reset');
    output.push('tcp flags rst accept');
  }
  if (all !== null) for (const rules of [input, output]) rules.push('drop');
  const replace = (chain: string, rules: readonly string[]): string =>
    [`flush chain ${table} ${chain}\n`, ...rules.map((rule) => `add rule ${table} ${chain} ${rule}\n`)].join('');
  return replace('block_input', input) + replace('block_output', output);
}

/** The table of one agent. It is made for the first fault, so a pod without faults keeps its firewall as it is. */
export class PodFirewall {
  readonly #agent: PodAgent;
  readonly #ports: ClientPorts;
  #installed: Promise<void> | null = null;
  #blocks = blockScript({ all: null, apiServer: [] });
  #sparing = '';

  constructor(agent: PodAgent, ports: ClientPorts) {
    this.#agent = agent;
    this.#ports = ports;
  }

  get isInstalled(): boolean {
    return this.#installed !== null;
  }

  /** Runs a script that needs the table. */
  readonly nft = async (script: string): Promise<string> => {
    await (this.#installed ??= this.#install());
    return this.#agent.nft(script);
  };

  async block(blocks: Blocks): Promise<void> {
    const script = blockScript(blocks);
    if (script === this.#blocks) return;
    this.#blocks = script;
    await this.nft(script);
  }

  /** Makes all faults spare the ports of this agent, and these sockets of all agents, which have IPv4 addresses. */
  async spare(clients: readonly TcpAddress[]): Promise<void> {
    const script = sparingScript(this.#ports.all, clients);
    if (script !== this.#sparing) await this.nft(script);
    this.#sparing = script;
  }

  /** How many attempts to connect, and packets with data, the blocks of the API server have dropped so far. */
  async droppedOfApiServer(): Promise<number> {
    return Number(/packets (\d+)/.exec(await this.nft(`list counter ${table} to_api_server\n`))?.[1]);
  }

  flows(withinMs: number): Promise<readonly Flow[]> {
    return readFlows(this.nft, tableName, withinMs);
  }

  async #install(): Promise<void> {
    await this.#agent.nft(podTable + sparingScript(this.#ports.all, []));
    await this.#agent.orders.repeatNft(leaseScript(), renewalMs);
  }
}
