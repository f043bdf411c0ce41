/** Reads from /proc which ports are in use in this network namespace, and by whom. */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../core/errors.ts';

/** Each port is written as `tcp 80`. */
export interface LocalPorts {
  readonly listening: readonly string[];
  /** Those of all sockets that the server has open. Null if it has the namespace to itself. */
  readonly ofServer: readonly string[] | null;
}

/** LISTEN for TCP, and for UDP a socket without a peer. */
const listeningStates = { tcp: '0A', udp: '07' };

const filesOf = (pid: number): readonly string[] =>
  attempt(() => readdirSync(`/proc/${pid}/fd`), []).map((fd) =>
    attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`), ''),
  );

/** `pids` are the processes of the server. */
export function openPorts(pids: readonly number[] | null): LocalPorts {
  const sockets = Object.entries(listeningStates).flatMap(([protocol, listeningState]) =>
    [protocol, `${protocol}6`]
      .flatMap((table) =>
        attempt(() => readFileSync(`/proc/self/net/${table}`, 'utf8'), '')
          .trim()
          .split('\n')
          .slice(1),
      )
      .map((line) => {
        const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
        const port = `${protocol} ${parseInt(local.split(':')[1] ?? '', 16)}`;
        return { port, isListening: state === listeningState, file: `socket:[${inode}]` };
      }),
  );
  const files = pids && new Set(pids.flatMap(filesOf));
  return {
    listening: sockets.flatMap(({ port, isListening }) => (isListening ? port : [])),
    ofServer: files && sockets.flatMap(({ port, file }) => (files.has(file) ? port : [])),
  };
}
