import { connect } from 'node:net';
import { createInterface } from 'node:readline';

/**
 * Calls `action` with a new connection, on which `send(command)` resolves to the first line of the reply and `readLine()` to the next.
 * Closing the connection afterwards releases the jobs that it has reserved.
 */
export async function withConnection(address, action) {
  const socket = connect(address);
  const lines = createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  async function readLine() {
    const { done, value } = await lines.next();
    if (done) throw new Error('the connection was closed');
    return value;
  }
  function send(command) {
    socket.write(`${command}\r\n`);
    return readLine();
  }
  try {
    return await action({ send, readLine });
  } finally {
    socket.destroy();
  }
}

/** A reservation of the job expires after 5 s. */
export const put = (body) => `put 0 0 5 ${String(body).length}\r\n${body}`;
