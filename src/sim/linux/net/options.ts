/** Which socket options exist. Most have no effect on what programs see, and are only remembered. */

import { fail, getLong, ints } from '../abi.ts';
import type { Kernel } from '../kernel.ts';

export const SOL = { IP: 0, SOCKET: 1, TCP: 6, UDP: 17, IPV6: 41, NETLINK: 270 } as const;
// prettier-ignore
export const SO = {
  REUSEADDR: 2, TYPE: 3, ERROR: 4, DONTROUTE: 5, BROADCAST: 6, SNDBUF: 7, RCVBUF: 8, KEEPALIVE: 9, OOBINLINE: 10,
  LINGER: 13, REUSEPORT: 15, PASSCRED: 16, PEERCRED: 17, RCVLOWAT: 18, SNDLOWAT: 19, RCVTIMEO: 20, SNDTIMEO: 21,
  ACCEPTCONN: 30, PROTOCOL: 38, DOMAIN: 39,
} as const;

interface Level {
  /** The highest option of Linux 6.1. */
  readonly last: number;
  /** They read back as 0 or 1. */
  readonly flags?: readonly number[];
  readonly readOnly?: readonly number[];
  /** As on a kernel without the feature. Programs probe for these, and do without them. */
  readonly absent?: readonly number[];
  /** A program that sets one of these would miss its effect. */
  readonly refused?: Readonly<Record<number, string>>;
}

const all = (names: readonly number[], what: string): Record<number, string> =>
  Object.fromEntries(names.map((name) => [name, what]));

const levels: Readonly<Record<number, Level>> = {
  [SOL.SOCKET]: {
    last: 75,
    flags: [SO.REUSEADDR, SO.DONTROUTE, SO.BROADCAST, SO.KEEPALIVE, SO.OOBINLINE, SO.REUSEPORT, SO.PASSCRED],
    readOnly: [SO.TYPE, SO.ERROR, SO.PEERCRED, SO.SNDLOWAT, SO.ACCEPTCONN, SO.PROTOCOL, SO.DOMAIN],
    // SO_PEERSEC, SO_PEERGROUPS, SO_ZEROCOPY.
    absent: [0, 31, 59, 60],
    refused: { ...all([29, 35, 37, 63, 64, 65], 'timestamps of packets'), ...all([26, 50, 51, 52], 'a socket filter') },
  },
  [SOL.IP]: {
    last: 50,
    refused: { 20: 'IP_RECVORIGDSTADDR', ...all([35, 39, 42, 46], 'multicast') },
  },
  [SOL.IPV6]: {
    last: 78,
    // IPV6_V6ONLY, and the requests for ancillary data.
    flags: [26, 49, 51, 66],
    refused: all([20, 42, 46], 'multicast'),
  },
  // TCP_NODELAY, TCP_CORK and TCP_QUICKACK; TCP_INFO; TCP_ULP, for TLS in the kernel.
  [SOL.TCP]: { last: 37, flags: [1, 3, 12], readOnly: [11], absent: [0, 31] },
  // UDP_SEGMENT and UDP_GRO.
  [SOL.UDP]: { last: 104, absent: [103, 104], refused: { 1: 'UDP_CORK' } },
  [SOL.NETLINK]: { last: 12 },
};

interface Configurable {
  readonly kernel: Kernel;
  /** The levels of its options, besides `SOL_SOCKET`. */
  readonly levels: readonly number[];
}

/** Fails unless the socket has this option. */
export function checkOption(socket: Configurable, level: number, name: number): Level {
  if (level !== SOL.SOCKET && socket.levels.length === 0) fail('EOPNOTSUPP');
  const known = level === SOL.SOCKET || socket.levels.includes(level) ? levels[level] : undefined;
  return known === undefined || name < 0 || name > known.last || known.absent?.includes(name) === true
    ? fail('ENOPROTOOPT')
    : known;
}

/** What `getsockopt` returns after `setsockopt` with this value. */
export function optionValue(socket: Configurable, level: number, name: number, value: Buffer): Buffer {
  const { flags = [], readOnly = [], refused = {} } = checkOption(socket, level, name);
  if (readOnly.includes(name)) fail('ENOPROTOOPT');
  const what = refused[name];
  if (what !== undefined && value.some((byte) => byte !== 0)) socket.kernel.refuse(what, 'ENOPROTOOPT');
  if (level === SOL.SOCKET && (name === SO.RCVTIMEO || name === SO.SNDTIMEO)) {
    const us = getLong(value, 8);
    if (us < 0 || us >= 1e6) fail('EDOM');
  }
  if (level === SOL.SOCKET && name === SO.LINGER) return ints(Number(value.readInt32LE() !== 0), value.readInt32LE(4));
  if (!flags.includes(name)) return value;
  return ints(Number((value.length < 4 ? fail('EINVAL') : value.readInt32LE()) !== 0));
}
