/**
 * A stand-in for a standalone MongoDB: its wire protocol, and the common commands for documents and indexes. It runs in
 * Node.js, simulated or not, and keeps its data in the working directory. Commands, options and operators are
 * allow-listed, and everything else is refused by name.
 */

import { createServer } from 'node:net';
import { serialize, type Document } from 'bson';
import { Store } from './collections.ts';
import { execute } from './commands.ts';
import { Failure, Refusal } from './errors.ts';
import { decode } from './values.ts';

/** Opcodes: OP_REPLY, OP_QUERY and OP_MSG. Clients start their handshake with OP_QUERY. */
const kinds = { reply: 1, query: 2004, message: 2013 };
const headBytes = 16;
const hasChecksum = 1;
const wantsNoAnswer = 2;

/** MongoDB's default is 60 s, which is longer than most runs. */
const ttlPeriodMs = 1000;

const store = new Store();
const isDiskError = (thrown: unknown): boolean => (thrown as NodeJS.ErrnoException).syscall !== undefined;
const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));

let ttlMonitor: NodeJS.Timeout | undefined;
/** Starts with the first TTL index. */
function monitorTtl(): void {
  const collections = () => [...store.collections.values()];
  if (!collections().some(({ indexes }) => indexes.some((index) => index.expireAfterSeconds !== undefined))) return;
  ttlMonitor ??= setInterval(() => {
    try {
      for (const collection of collections()) store.remove(collection, collection.expired(Date.now()));
    } catch (thrown) {
      // The next pass tries again.
      if (!isDiskError(thrown)) throw thrown;
    }
  }, ttlPeriodMs);
}
monitorTtl();

function answerTo(request: Document): Document {
  try {
    const response = execute({ $db: 'admin', ...request }, Object.keys(request)[0] ?? '', store);
    if ('createIndexes' in request) monitorTtl();
    return { ...response, ok: 1 };
  } catch (thrown) {
    if (thrown instanceof Failure) return { ok: 0, ...thrown.fields };
    if (isDiskError(thrown)) return { ok: 0, errmsg: messageOf(thrown), code: 1, codeName: 'InternalError' };
    // After any other exception MongoDB's response is unknown, so that is a refusal too.
    const { message } =
      thrown instanceof Refusal
        ? thrown
        : new Refusal(`this form of ${Object.keys(request)[0] ?? ''} (${messageOf(thrown)})`);
    process.stderr.write(`${message}\n`);
    return { ok: 0, errmsg: message, code: 115, codeName: 'CommandNotSupported' };
  }
}

/** Parses an OP_MSG: a command, and any document sequences that follow it. */
function read(message: Buffer): Document {
  const flags = message.readUInt32LE(headBytes);
  const end = message.length - ((flags & hasChecksum) === 0 ? 0 : 4);
  const command: Document = {};
  for (let at = headBytes + 4; at < end;) {
    const isList = message[at] === 1;
    const bytes = message.readInt32LE(++at);
    if (!isList) Object.assign(command, decode(message.subarray(at, at + bytes)));
    else {
      const name = message.indexOf(0, at + 4);
      const documents: Document[] = [];
      for (let offset = name + 1; offset < at + bytes; offset += message.readInt32LE(offset))
        documents.push(decode(message.subarray(offset, offset + message.readInt32LE(offset))));
      command[message.toString('utf8', at + 4, name)] = documents;
    }
    at += bytes;
  }
  return command;
}

let sent = 0;
function written(kind: number, to: number, before: Buffer, document: Document): Buffer {
  const body = serialize(document, { ignoreUndefined: true });
  const head = Buffer.alloc(headBytes);
  head.writeInt32LE(headBytes + before.length + body.length, 0);
  head.writeInt32LE(++sent, 4);
  head.writeInt32LE(to, 8);
  head.writeInt32LE(kind, 12);
  return Buffer.concat([head, before, body]);
}

function reply(message: Buffer): Buffer | null {
  const [id, kind] = [message.readInt32LE(4), message.readInt32LE(12)];
  if (kind === kinds.query) {
    // Skips the flags, the collection name, `numberToSkip` and `numberToReturn`.
    const command = decode(message.subarray(message.indexOf(0, headBytes + 4) + 9));
    const before = Buffer.alloc(20);
    before.writeInt32LE(1, 16);
    return written(kinds.reply, id, before, answerTo(command));
  }
  const answer = answerTo(read(message));
  return (message.readUInt32LE(headBytes) & wantsNoAnswer) === 0
    ? written(kinds.message, id, Buffer.alloc(5), answer)
    : null;
}

createServer((socket) => {
  let rest = Buffer.alloc(0);
  socket.setNoDelay(true);
  socket.on('error', () => undefined);
  socket.on('data', (data: Buffer) => {
    rest = Buffer.concat([rest, data]);
    while (rest.length >= 4 && rest.length >= rest.readInt32LE(0)) {
      const message = rest.subarray(0, rest.readInt32LE(0));
      rest = rest.subarray(message.length);
      const answer = reply(message);
      if (answer !== null) socket.write(answer);
    }
  });
}).listen(27017);
