/** A small MySQL client, for Clew's own statements. The server checks no password. */

import { exchange } from '../exchange.ts';
import { CLIENT, COM, ERR, errorIn, packetIn, packetOf, resultsOf, type Row } from './protocol.ts';

export interface Connection {
  /** Runs statements, and resolves to the rows of the last one. Rejects with the first error. */
  query(sql: string): Promise<readonly Row[]>;
  close(): void;
}

export const identifier = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

const utf8mb4 = 45;

function loginPacket(): Buffer {
  const head = Buffer.alloc(32);
  head.writeUInt32LE(CLIENT.PROTOCOL_41 | CLIENT.SECURE_CONNECTION | CLIENT.MULTI_STATEMENTS | CLIENT.MULTI_RESULTS);
  head.writeUInt32LE(2 ** 30, 4);
  head.writeUInt8(utf8mb4, 8);
  return packetOf(1, Buffer.concat([head, Buffer.from('root\0\0')]));
}

export async function open(host: string, port: number): Promise<Connection> {
  const wire = exchange(host, port);
  const next = (request: Buffer | string = ''): Promise<Buffer> =>
    wire.ask(request, (bytes) => {
      const packet = packetIn(bytes);
      return packet && { value: packet.payload, length: packet.length };
    });
  try {
    for (const request of ['', loginPacket()]) {
      const payload = await next(request);
      if (payload[0] === ERR) throw new Error(errorIn(payload));
    }
  } catch (thrown) {
    wire.close();
    throw thrown;
  }
  return {
    async query(sql) {
      const parser = resultsOf(true, null);
      parser.next();
      let step = parser.next(await next(packetOf(0, Buffer.concat([Buffer.of(COM.QUERY), Buffer.from(sql)]))));
      while (step.done !== true) step = parser.next(await next());
      const last = step.value.at(-1) ?? { rows: [] };
      if ('error' in last) throw new Error(last.error);
      return 'rows' in last ? last.rows : [];
    },
    close() {
      // Without it, the server logs a warning.
      next(packetOf(0, Buffer.of(COM.QUIT)))
        .catch(() => undefined)
        .finally(() => wire.close());
    },
  };
}
