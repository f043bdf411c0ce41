/** IPv4 subnet arithmetic, and the address of each node on its cluster's private network. */

import type { NodeId } from '../definitions/protocol.ts';

/** IPv4 addresses from `first` to `last`, as numbers. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

/** The address range of a CIDR such as `10.87.12.0/24`. Host bits are ignored. */
export function rangeOf(cidr: string): Range {
  const [address = '', bits = '32'] = cidr.split('/');
  const size = 2 ** (32 - Number(bits));
  const value = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const first = value - (value % size);
  return { first, last: first + size - 1 };
}

/** Assigns the addresses of `subnet` to `nodes` in order, starting at the second: the first is the gateway's. */
export const addressesIn = (subnet: string, nodes: readonly NodeId[]): Record<NodeId, string> =>
  Object.fromEntries(nodes.map((node, i) => [node, format(rangeOf(subnet).first + 2 + i)]));

/** The first address of `subnet`, which is the bridge's own. */
export const gatewayOf = (subnet: string): string => format(rangeOf(subnet).first + 1);

/** The last address of `subnet` that a machine can have. */
export const lastOf = (subnet: string): string => format(rangeOf(subnet).last - 1);

export const broadcastOf = (subnet: string): string => format(rangeOf(subnet).last);

const format = (address: number): string =>
  [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join('.');
