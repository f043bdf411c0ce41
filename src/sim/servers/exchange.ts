/** A connection with one request at a time, for Clew's own few requests to a needed server. */

import { connect } from 'node:net';

/** Parses a response at the start of `bytes`. Null if it is not complete yet. */
export type Parse<Value> = (bytes: Buffer) => { readonly value: Value; readonly length: number } | null;

export interface Exchange {
  /** An empty request only waits for the next response. Rejects if the connection ends first. */
  ask<Value>(request: Uint8Array | string, parse: Parse<Value>): Promise<Value>;
  close(): void;
}

export function exchange(host: string, port: number): Exchange {
  const socket = connect(port, host).setNoDelay(true);
  let received = Buffer.alloc(0);
  let ended: Error | null = null;
  let wake = (): void => undefined;
  socket.on('data', (data: Buffer) => {
    received = Buffer.concat([received, data]);
    wake();
  });
  socket.on('error', (error) => (ended = error));
  socket.on('close', () => {
    ended ??= new Error('the server closed the connection');
    wake();
  });
  return {
    async ask(request, parse) {
      if (request.length > 0) socket.write(request);
      for (;;) {
        const parsed = parse(received);
        if (parsed !== null) {
          received = received.subarray(parsed.length);
          return parsed.value;
        }
        if (ended !== null) throw ended;
        await new Promise<void>((resolve) => (wake = resolve));
      }
    },
    close: () => void socket.destroy(),
  };
}

/** Runs `work` on a connection of its own. */
export async function withExchange<Value>(
  host: string,
  port: number,
  work: (connection: Exchange) => Promise<Value>,
): Promise<Value> {
  const connection = exchange(host, port);
  try {
    return await work(connection);
  } finally {
    connection.close();
  }
}
