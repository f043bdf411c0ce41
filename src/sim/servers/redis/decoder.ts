/** Summarises Redis's protocol (RESP2 and RESP3) for traces: `SET last 1`, `OK`, `nil`. */

import { shorter, valueMax, type MessageReader, type WireDecoder } from '../description.ts';

/** At most this many values of a list are shown. */
const valuesMax = 100;

interface Read {
  readonly text: string;
  /** Where the next value starts. */
  readonly end: number;
}

/** Whether a chunk starts like a command or a reply. */
const isResp = (chunk: Buffer): boolean => /^[*$+:_%~>,#(!=-][^\r]{0,1000}\r\n/.test(chunk.toString('latin1', 0, 1010));

/** Returns null if the value is incomplete. */
function readResp(bytes: Buffer, from: number): Read | null {
  const lineEnd = bytes.indexOf('\r\n', from);
  if (lineEnd < 0) return null;
  const type = String.fromCharCode(bytes[from] as number);
  const line = bytes.toString('utf8', from + 1, lineEnd);
  const next = lineEnd + 2;
  const count = Number(line);
  switch (type) {
    case '$':
    case '=':
    case '!': {
      if (count < 0) return { text: 'nil', end: next };
      const end = next + count + 2;
      return end > bytes.length ? null : { text: shorter(bytes.toString('utf8', next, next + count), valueMax), end };
    }
    case '*':
    case '~':
    case '>':
    case '%': {
      if (count < 0) return { text: 'nil', end: next };
      const texts: string[] = [];
      let end = next;
      for (let left = type === '%' ? 2 * count : count; left > 0; left--) {
        const one = readResp(bytes, end);
        if (one === null) return null;
        if (texts.length < valuesMax) texts.push(one.text);
        end = one.end;
      }
      return { text: texts.length === 0 ? 'nothing' : texts.join(' '), end };
    }
    case '_':
      return { text: 'nil', end: next };
    case '-':
      return { text: `error ${line}`, end: next };
    default:
      return { text: line, end: next };
  }
}

class RespReader implements MessageReader {
  /** The start of an incomplete value. */
  #rest = Buffer.alloc(0);

  get isPartial(): boolean {
    return this.#rest.length > 0;
  }
  read(chunk: Buffer): readonly string[] | null {
    if (!this.isPartial && !isResp(chunk)) return null;
    const bytes = this.isPartial ? Buffer.concat([this.#rest, chunk]) : chunk;
    const texts: string[] = [];
    let from = 0;
    for (let one = readResp(bytes, 0); one !== null; one = from < bytes.length ? readResp(bytes, from) : null) {
      texts.push(one.text);
      from = one.end;
    }
    this.#rest = Buffer.from(bytes.subarray(from));
    return texts;
  }
}

export const respDecoder = (): WireDecoder => ({ requests: new RespReader(), responses: new RespReader() });
