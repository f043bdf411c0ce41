/** /proc/net/tcp and tcp6. Start scripts read them through `ss`, `netstat` or `lsof`, to wait until a server listens. */

import type { Kernel } from '../kernel.ts';
import { AF } from './socket.ts';
import { TcpSocket } from './tcp.ts';

const TCP_CLOSE = 7;
const header = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n';
const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, '0');

/** Linux prints each word of the address in the processor's byte order. */
function endpointText(family: number, sockaddr: Buffer | null): string {
  const words = (family === AF.INET ? [4] : [8, 12, 16, 20]).map((at) => hex(sockaddr?.readUInt32LE(at) ?? 0, 8));
  return `${words.join('')}:${hex(sockaddr?.readUInt16BE(2) ?? 0, 4)}`;
}

/** Lists the sockets that a process has open. Queues and timers are always 0. */
export function tcpTable({ processes }: Kernel, family: number): string {
  const owners = new Map<TcpSocket, number>();
  for (const { files, credentials } of processes.values()) {
    for (const file of files.numbers().map((fd) => files.get(fd))) {
      if (file instanceof TcpSocket && file.family === family && file.stateNumber !== TCP_CLOSE)
        owners.set(file, credentials.uids[1]);
    }
  }
  const rows = Array.from(owners, ([socket, uid], i) => {
    const ends = [socket.ownAddress(), socket.remoteAddress()].map((end) => endpointText(family, end)).join(' ');
    const state = `${hex(socket.stateNumber, 2)} 00000000:00000000 00:00000000 00000000`;
    return `${String(i).padStart(4)}: ${ends} ${state} ${uid} 0 ${socket.entry.id} 1 ${hex(0, 16)} 100 0 0 10 0\n`;
  });
  return header + rows.join('');
}
