/** Every user of a machine can connect to a port of 127.0.0.1. Linux says who has. */

import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { attempt } from './errors.ts';

/** The end of an address in `/proc/net/tcp`. */
const portText = (port = 0): string => `:${port.toString(16).toUpperCase().padStart(4, '0')}`;

/**
 * Whether an accepted connection comes from another ordinary user. Root needs no port to read a process, and relays
 * connections from outside a container or WSL. False on systems that don't tell.
 */
export function isFromOtherUser({ remotePort, localPort }: Socket): boolean {
  const rows = ['tcp', 'tcp6'].flatMap((table) =>
    attempt(() => readFileSync(`/proc/net/${table}`, 'latin1').split('\n'), []),
  );
  return rows.some((row) => {
    const [, from = '', to = '', , , , , uid] = row.trim().split(/\s+/);
    const isPeer = from.endsWith(portText(remotePort)) && to.endsWith(`0100007F${portText(localPort)}`);
    return isPeer && ![0, process.geteuid?.()].includes(Number(uid));
  });
}
