/**
 * Connections for `ready` and `status`. Those are polled several times a second, and a new connection costs a server far
 * more than the question does.
 */

import type { ServerNode } from '../../src/definitions/server.ts';

/**
 * Returns a function that asks a node on the connection that last got a response from it. While that one waits, as it
 * may forever after a power cut, the next question opens another.
 */
export function keptConnections<Connection>(
  open: (node: ServerNode) => Promise<Connection>,
  close: (connection: Connection) => unknown,
) {
  const idle = new Map<string, Connection>();
  return async <Result>(node: ServerNode, question: (connection: Connection) => Promise<Result>): Promise<Result> => {
    const kept = idle.get(node.host);
    idle.delete(node.host);
    const connection = kept ?? (await open(node));
    try {
      const result = await question(connection);
      if (!idle.has(node.host)) idle.set(node.host, connection);
      return result;
    } finally {
      if (idle.get(node.host) !== connection) close(connection);
    }
  };
}
