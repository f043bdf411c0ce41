/** The response to a client that requests TLS or GSS before it starts its session. */

import type { Socket } from 'node:net';

/** What the simulator adds to the handle of a socket. */
interface SimulatedSocket {
  readonly _handle?: { readonly peerHasPlainTls?: boolean } | null;
}

/**
 * Simulated Node.js, and Go as WebAssembly, encrypt nothing, so the same byte stream continues after an `S`. Linux programs
 * would begin a real handshake. They get the `N` of a server without TLS, after which `sslmode=prefer` goes on.
 */
export const encryptionResponse = (socket: Socket, isTls: boolean): 'S' | 'N' =>
  isTls && (socket as SimulatedSocket)._handle?.peerHasPlainTls === true ? 'S' : 'N';
