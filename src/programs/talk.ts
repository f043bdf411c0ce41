/** What programs say to each other by TCP, for people: requests and answers of HTTP, Redis and PostgreSQL, in a few words. */

import { isResp, readResp, shorter } from './resp.ts';

/** Reports shorten it further, around what they are about. */
const textMax = 2000;
const wordMax = 1000;
/** Of larger chunks only the beginning is read. */
const readMax = 8192;

/** What libraries ask when they connect. */
export const isGreeting = (text: string): boolean =>
  /^(?:INFO|CLIENT|HELLO|AUTH|SELECT \d+|COMMAND|PING)\b/i.test(text);

/** Reads what one side says, chunk by chunk, and returns what was said in each: commands and replies of Redis one by one. */
export function reader(): (chunk: Buffer) => readonly string[] {
  /** Of Redis: what has no end yet. */
  let rest = Buffer.alloc(0);
  const prepared: Prepared = new Map();
  return (chunk) => {
    if (rest.length === 0 && !isResp(chunk)) return tidy(wordsIn(chunk, prepared));
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const texts: string[] = [];
    let from = 0;
    for (let one = readResp(bytes, 0); one !== null; one = from < bytes.length ? readResp(bytes, from) : null) {
      texts.push(one.text);
      from = one.end;
    }
    rest = Buffer.from(bytes.subarray(from));
    return texts.flatMap(tidy);
  };
}

const tidy = (text: string | null): readonly string[] =>
  text === null || text === '' ? [] : [shorter(text.replace(/\s+/g, ' ').trim(), textMax)];

function wordsIn(chunk: Buffer, prepared: Prepared): string | null {
  const text = chunk.toString('utf8', 0, readMax);
  return httpWords(text) ?? postgresWords(chunk, prepared) ?? plainWords(text);
}

/** Printable text as it is; null for anything else. */
const plainWords = (text: string): string | null => (/^[^\0-\x08\x0e-\x1f\ufffd]+$/.test(text) ? text : null);

/** `POST /tickets {"amount":2}`, or `200 {"id":1}`. */
function httpWords(text: string): string | null {
  const [, request, status] = /^(?:([A-Z]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d+)[^\r]*)\r\n/.exec(text) ?? [];
  const begins = request ?? status;
  if (begins === undefined) return null;
  const end = text.indexOf('\r\n\r\n');
  const [head, body] = end < 0 ? [text, ''] : [text.slice(0, end), text.slice(end + 4)];
  const isChunked = /^transfer-encoding: *chunked/im.test(head);
  return `${begins} ${isChunked ? body.replaceAll(/(?:^|\r\n)[\da-f]+\r\n/gi, '') : body}`;
}

/** The statements that a client of PostgreSQL has prepared, by name. The trace shows their text each time they run. */
type Prepared = Map<string, string>;
interface Message {
  readonly type: string;
  readonly body: Buffer;
}

/** Null unless the chunk consists of whole messages of PostgreSQL. */
function messagesIn(chunk: Buffer): readonly Message[] | null {
  const all: Message[] = [];
  for (let at = 0; at < chunk.length;) {
    const length = at + 5 <= chunk.length ? chunk.readUInt32BE(at + 1) : 0;
    if (length < 4 || at + 1 + length > chunk.length) return null;
    all.push({ type: String.fromCharCode(chunk[at] as number), body: chunk.subarray(at + 5, at + 1 + length) });
    at += 1 + length;
  }
  return all;
}

/** The process by which PostgreSQL serves a connection, if the chunk is its welcome. */
export function sessionIn(chunk: Buffer): number | undefined {
  const key = messagesIn(chunk)?.find(({ type, body }) => type === 'K' && body.length >= 8);
  return key?.body.readInt32BE(0);
}

/** Statements with their parameters; or rows, what was done, and errors. */
function postgresWords(chunk: Buffer, prepared: Prepared): string | null {
  try {
    return (
      messagesIn(chunk)
        ?.flatMap((message) => messageWords(message, prepared))
        .join('; ') ?? null
    );
  } catch (thrown) {
    if (!(thrown instanceof RangeError)) throw thrown;
    // It only looked like one.
    return null;
  }
}

function messageWords({ type, body }: Message, prepared: Prepared): readonly string[] {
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
      // From a client, it asks for the description of a statement.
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
    return length < 0 ? 'null' : shorter(body.toString('utf8', at - length, at), wordMax);
  });
}
