/** The server and the client that both sides of the benchmark use. */

import { Redis } from 'ioredis';
import type { Json } from '../../src/definitions/protocol.ts';

export const port = 6379;

export const serverCommand = (host: string) =>
  ['redis-server', '--bind', host, '--port', String(port), '--protected-mode', 'no', '--save', ''] as const;

export function registerClient(host: string) {
  const connection = new Redis({ host, port, retryStrategy: () => null }).on('error', () => undefined);
  return {
    async read(key: string): Promise<Json> {
      const text = await connection.get(key);
      return text === null ? null : (JSON.parse(text) as Json);
    },
    write: (key: string, value: Json) => connection.set(key, JSON.stringify(value)),
    close: () => connection.disconnect(),
  };
}
