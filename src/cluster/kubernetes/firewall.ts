/** The nftables table with which a pod's agent cuts the pod off from everything, or from the API server. */

import type { TcpAddress } from '../local-ports.ts';

/**
 * An agent connects clients to Services from these ports, which no fault cuts. Linux gives other connections ports below
 * 61000.
 */
export const clientPorts = { first: 61_000, last: 64_999 } as const;
export const clientPortRange = `${clientPorts.first}-${clientPorts.last}`;

export interface Blocks {
  /** `refuse` resets each connection, as a machine without a server would. `drop` is silent. */
  readonly all: 'refuse' | 'drop' | null;
  readonly apiServer: TcpAddress | null;
}

const blockTable = 'inet clew_pod';
/** Of the table for the faults between pods. */
export const linkTableName = 'clew_links';

/** Removes both tables, if they exist. */
export const removalScript = [blockTable, `ip ${linkTableName}`]
  .map((table) => `add table ${table}; delete table ${table}`)
  .join('; ');

/** Replaces the table in one transaction. */
export function blockScript({ all, apiServer }: Blocks): string {
  const input: string[] = [];
  const output: string[] = [];
  if (apiServer !== null) {
    const { host, port } = apiServer;
    const family = host.includes(':') ? 'ip6' : 'ip';
    input.push(`${family} saddr ${host} tcp sport ${port} drop`);
    output.push(`${family} daddr ${host} tcp dport ${port} drop`);
  }
  if (all === 'refuse') {
    // The peers of a killed server have to learn that their connections are gone.
    input.push('tcp flags rst accept', 'meta l4proto tcp reject with tcp reset');
    output.push('tcp flags rst accept');
  }
  if (all !== null) for (const rules of [input, output]) rules.push('drop');
  return `add table ${blockTable}
delete table ${blockTable}
table ${blockTable} {
  chain input {
    type filter hook input priority -300; policy accept;
    iifname lo accept
    tcp dport ${clientPortRange} accept
    ${input.join('\n    ')}
  }
  chain output {
    type filter hook output priority -300; policy accept;
    oifname lo accept
    tcp sport ${clientPortRange} accept
    ${output.join('\n    ')}
  }
}
`;
}
