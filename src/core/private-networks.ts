/** Which IP addresses can't be reached from the internet. */

import { BlockList, isIPv6 } from 'node:net';

const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4');

function isInOneOf(...subnets: readonly string[]): (address: string) => boolean {
  const list = new BlockList();
  for (const subnet of subnets) {
    const [net = '', prefix] = subnet.split('/');
    list.addSubnet(net, Number(prefix), familyOf(net));
  }
  return (address) => list.check(address, familyOf(address));
}

const loopback = ['127.0.0.0/8', '::1/128'];
const privateIPv4 = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '169.254.0.0/16', '100.64.0.0/10'];

export const isLoopback = isInOneOf(...loopback);

/** Loopback addresses count too. */
export const isPrivateAddress = isInOneOf(...loopback, ...privateIPv4, 'fc00::/7', 'fe80::/10');
