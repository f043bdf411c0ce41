/** Summarises PostgreSQL's protocol for traces. */

import { shorter, textMax, valueMax, type MessageReader, type WireDecoder } from '../description.ts';

/** A longer message is skipped: the bytes may belong to another protocol after all. */
const partialMaxBytes = 2 ** 20;

/** The statements that a PostgreSQL client has prepared, by name. The trace shows their text each time they run. */
type Prepared = Map<string, string>;
interface Message {
  readonly type: string;
  readonly body: Buffer;
}

/** The complete PostgreSQL messages at the start of a chunk, and where they end. */
function messagesIn(chunk: Buffer): { readonly messages: readonly Message[]; readonly end: number } {
  const messages: Message[] = [];
  let end = 0;
  while (end + 5 <= chunk.length) {
    const next = end + 1 + chunk.readUInt32BE(end + 1);
    if (next < end + 5 || next > chunk.length) break;
    messages.push({ type: String.fromCharCode(chunk[end] as number), body: chunk.subarray(end + 5, next) });
    end = next;
  }
  return { messages, end };
}

/** The pid of the connection's PostgreSQL backend, if the chunk is the response to a startup message. */
function sessionIn(chunk: Buffer): number | undefined {
  const { messages, end } = messagesIn(chunk);
  const key = messages.find(({ type, body }) => type === 'K' && body.length >= 8);
  return end === chunk.length ? key?.body.readInt32BE(0) : undefined;
}

/** Decodes statements with their parameters, and rows, command tags and errors. */
function decodePostgres(messages: readonly Message[], prepared: Prepared): readonly string[] {
  try {
    return messages.flatMap((message) => formatMessage(message, prepared));
  } catch (thrown) {
    if (!(thrown instanceof RangeError)) throw thrown;
    // The bytes only looked like PostgreSQL's.
    return [];
  }
}

function formatMessage({ type, body }: Message, prepared: Prepared): readonly string[] {
  const texts = body.toString().split('\0');
  switch (type) {
    case 'Q':
      return texts.slice(0, 1);
    case 'P':
      prepared.set(texts[0] ?? '', texts[1] ?? '');
      return [];
    case 'B': {
      const from = body.indexOf(0, body.indexOf(0) + 1) + 1;
      const values = valuesAt(body, from + 2 + 2 * body.readUInt16BE(from));
      return [prepared.get(texts[1] ?? '') ?? '', values.length === 0 ? '' : `(${values.join(', ')})`].filter(Boolean);
    }
    case 'D':
      // From a client, `D` is Describe and not DataRow.
      return body.length > 2 && body[0] === 0 ? [`(${valuesAt(body, 0).join(', ')})`] : [];
    case 'C':
      return /^[A-Z]/.test(texts[0] ?? '') && texts.length === 2 ? texts.slice(0, 1) : [];
    case 'E': {
      const message = texts.find((text) => text.startsWith('M'));
      return message === undefined ? [] : [`error ${message.slice(1)}`];
    }
    default:
      return [];
  }
}

function valuesAt(body: Buffer, start: number): readonly string[] {
  let at = start + 2;
  return Array.from({ length: body.readUInt16BE(start) }, () => {
    const length = body.readInt32BE(at);
    at += 4 + Math.max(0, length);
    return length < 0 ? 'null' : shorter(body.toString('utf8', at - length, at), valueMax);
  });
}

class PostgresReader implements MessageReader {
  session: number | undefined;
  readonly #prepared: Prepared = new Map();
  /** The start of an incomplete message. */
  #rest = Buffer.alloc(0);
  /**
   * Null until the connection is known to be PostgreSQL's. Then: the texts since the last write that ended on a message
   * boundary.
   */
  #texts: string[] | null = null;

  get isPartial(): boolean {
    return this.#rest.length > 0;
  }
  read(chunk: Buffer): readonly string[] | null {
    this.session ??= sessionIn(chunk);
    if (this.#texts !== null) return this.#readMore(chunk, this.#texts);
    const { messages, end } = messagesIn(chunk);
    if (end < chunk.length) return null;
    if (messages.some(({ type }) => 'QPZ'.includes(type))) this.#texts = [];
    return [decodePostgres(messages, this.#prepared).join('; ')];
  }

  /** The server flushes its output every 8 KiB, also in the middle of a row. */
  #readMore(chunk: Buffer, texts: string[]): readonly string[] {
    const bytes = this.isPartial ? Buffer.concat([this.#rest, chunk]) : chunk;
    const { messages, end } = messagesIn(bytes);
    if (texts.length < textMax) for (const text of decodePostgres(messages, this.#prepared)) texts.push(text);
    const isTooLong = bytes.length - end > partialMaxBytes;
    if (isTooLong) this.#texts = null;
    this.#rest = Buffer.from(bytes.subarray(isTooLong ? bytes.length : end));
    return this.isPartial ? [] : [texts.splice(0).join('; ')];
  }
}

export function postgresDecoder(): WireDecoder {
  const responses = new PostgresReader();
  return { requests: new PostgresReader(), responses, session: () => responses.session };
}
