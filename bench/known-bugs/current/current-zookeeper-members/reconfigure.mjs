// The request `reconfig`, which node-zookeeper-client lacks. Each message has its length before it.
import { connect } from 'node:net';

const opReconfig = 16;
const timeoutMs = 4000;

function int(value) {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

const sized = (...parts) => Buffer.concat([int(Buffer.concat(parts).length), ...parts]);
const string = (text) => (text === undefined ? int(-1) : sized(Buffer.from(text)));

async function* messagesOf(socket) {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE()) {
      const end = 4 + rest.readInt32BE();
      yield rest.subarray(4, end);
      rest = rest.subarray(end);
    }
  }
  throw new Error('the server closed the connection');
}

/** Adds a server by its line of the configuration, or removes one by its id. Repeating either does no harm. */
export async function reconfigure({ host }, { joining, leaving }) {
  const socket = connect({ host, port: 2181, signal: AbortSignal.timeout(timeoutMs) });
  const messages = messagesOf(socket);
  try {
    // The protocol's version, the last zxid, the timeout, and the id and password of a new session.
    socket.write(sized(int(0), Buffer.alloc(8), int(timeoutMs), Buffer.alloc(8), sized(Buffer.alloc(16))));
    await messages.next();
    const anyVersion = Buffer.alloc(8, 0xff);
    socket.write(sized(int(1), int(opReconfig), string(joining), string(leaving), string(undefined), anyVersion));
    // A response begins with the request's id, a zxid and an error code.
    const code = (await messages.next()).value.readInt32BE(12);
    if (code !== 0) throw new Error(`reconfig failed with the code ${code}`);
  } finally {
    socket.destroy();
  }
}
