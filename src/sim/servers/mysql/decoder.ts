/** Summarises MySQL's protocol for traces: statements with their parameters, and rows, counts and errors. */

import { shorter, valueMax, type MessageReader, type WireDecoder } from '../description.ts';
import {
  binaryValue,
  CLIENT,
  columnsOf,
  COM,
  ERR,
  Fields,
  isBitSet,
  isEnd,
  OK,
  packetIn,
  resultsOf,
  type Packet,
  type Parser,
  type Result,
  type Row,
  type ValueType,
} from './protocol.ts';

const rowsMax = 100;
/** MariaDB's clients execute the statement that they have just asked to prepare under this id. */
const lastPrepared = 0xffffffff;

interface Prepared {
  readonly sql: string;
  /** Null until the server has said it. */
  parameters: number | null;
  types: readonly ValueType[];
  columns: readonly ValueType[];
  /** Parameters that were sent ahead of the execution. */
  readonly long: Set<number>;
}

const formatRow = (row: Row): string => `(${row.map((value) => shorter(value ?? 'null', valueMax)).join(', ')})`;

function formatResult(result: Result): string {
  if ('error' in result) return `error ${result.error}`;
  if ('rows' in result) return result.rows.slice(0, rowsMax).map(formatRow).join('; ') || 'no rows';
  return result.changed === 0 ? 'OK' : `OK, ${result.changed} ${result.changed === 1 ? 'row' : 'rows'}`;
}

function* until(isLast: (payload: Buffer) => boolean): Parser<null> {
  while (!isLast(yield));
  return null;
}

const login = (): Parser<null> => until(([first]) => first === OK || first === ERR);

/** The capabilities that a server's first packet offers; null for any other bytes. */
function greetingIn(chunk: Buffer): number | null {
  const { sequence, payload, length } = packetIn(chunk) ?? {};
  const isGreeting = sequence === 0 && length === chunk.length && /^\n\d+\.\d/.test(payload?.toString('latin1') ?? '');
  if (payload === undefined || !isGreeting) return null;
  // After the version, the connection's id and a part of the salt.
  const at = payload.indexOf(0) + 14;
  return at + 7 > payload.length ? null : payload.readUInt16LE(at) | (payload.readUInt16LE(at + 5) << 16);
}

class Session {
  /** Null until the server has greeted. */
  capabilities: number | null = null;
  /** The traffic is encrypted, compressed or not understood. */
  isOpaque = false;
  #hasLoggedIn = false;
  readonly #prepared = new Map<number, Prepared>();
  /** The responses that are due, oldest first. Each yields its text, or null if its request was not shown. */
  readonly #due: Parser<string | null>[] = [];

  #has(capability: number): boolean {
    return ((this.capabilities ?? 0) & capability) !== 0;
  }
  #expect(parser: Parser<string | null>): void {
    parser.next();
    this.#due.push(parser);
  }

  response({ payload }: Packet): string | null {
    const next = this.#due[0]?.next(payload);
    if (next?.done !== true) return null;
    this.#due.shift();
    return next.value;
  }
  request({ sequence, payload }: Packet): string | null {
    if (!this.#hasLoggedIn) {
      this.#hasLoggedIn = true;
      this.capabilities = (this.capabilities ?? 0) & payload.readInt32LE();
      this.isOpaque = this.#has(CLIENT.SSL | CLIENT.COMPRESS);
      this.#expect(login());
    }
    // Only the first packet of an exchange is a command.
    return sequence === 0 ? this.#command(new Fields(payload)) : null;
  }

  #command(fields: Fields): string | null {
    const command = fields.int(1);
    if (command === COM.QUERY) {
      if (this.#has(CLIENT.QUERY_ATTRIBUTES)) {
        const [count] = [fields.length(), fields.length()];
        this.#parameters(fields, count, { types: [], long: new Set() });
      }
      this.#expect(this.#results(null));
      return fields.rest.toString().trim() || ';';
    }
    if (command === COM.STMT_EXECUTE) return this.#execute(fields);
    if (command === COM.STMT_PREPARE) this.#expect(this.#prepare(fields.rest.toString()));
    else if (command === COM.STMT_SEND_LONG_DATA) this.#prepared.get(fields.int(4))?.long.add(fields.int(2));
    else if (command === COM.STMT_CLOSE) this.#prepared.delete(fields.int(4));
    else if (command === COM.CHANGE_USER) this.#expect(login());
    else if (command === COM.FIELD_LIST || command === COM.STMT_FETCH) this.#expect(until(isEnd));
    else if (command !== COM.QUIT) this.#expect(until(() => true));
    return null;
  }
  *#results(prepared: Prepared | null): Parser<string> {
    return (yield* resultsOf(!this.#has(CLIENT.DEPRECATE_EOF), prepared)).map(formatResult).join('; ');
  }
  *#prepare(sql: string): Parser<null> {
    const prepared: Prepared = { sql, parameters: null, types: [], columns: [], long: new Set() };
    this.#prepared.set(lastPrepared, prepared);
    const fields = new Fields(yield);
    if (fields.int(1) !== OK) return null;
    const [id, columns, parameters] = [fields.int(4), fields.int(2), fields.int(2)];
    this.#prepared.set(id, prepared);
    prepared.parameters = parameters;
    for (const count of [parameters, columns]) {
      prepared.columns = yield* columnsOf(count);
      if (count > 0 && !this.#has(CLIENT.DEPRECATE_EOF)) yield;
    }
    return null;
  }
  #execute(fields: Fields): string {
    const prepared = this.#prepared.get(fields.int(4));
    this.#expect(this.#results(prepared ?? null));
    if (prepared === undefined) return 'execute an unknown statement';
    // The flags and the number of iterations.
    fields.bytes(5);
    const { sql, parameters } = prepared;
    if (parameters === null || parameters === 0) return sql;
    const count = this.#has(CLIENT.QUERY_ATTRIBUTES) ? fields.length() : parameters;
    return `${sql}; ${formatRow(this.#parameters(fields, count, prepared).slice(0, parameters))}`;
  }
  #parameters(fields: Fields, count: number, statement: Pick<Prepared, 'types' | 'long'>): Row {
    if (count === 0) return [];
    const nulls = fields.bytes((count + 7) >> 3);
    // Without this flag, the types are those of the last execution.
    if (fields.int(1) === 1)
      statement.types = Array.from({ length: count }, () => {
        const type = { code: fields.int(1), isUnsigned: fields.int(1) !== 0 };
        if (this.#has(CLIENT.QUERY_ATTRIBUTES)) fields.text();
        return type;
      });
    return statement.types.map((type, i) => {
      if (statement.long.delete(i)) return '…';
      return isBitSet(nulls, i) ? null : binaryValue(fields, type);
    });
  }
}

class PacketReader implements MessageReader {
  readonly #session: Session;
  readonly #kind: 'request' | 'response';
  #rest: Buffer = Buffer.alloc(0);

  constructor(session: Session, kind: 'request' | 'response') {
    [this.#session, this.#kind] = [session, kind];
  }
  get isPartial(): boolean {
    return this.#rest.length > 0;
  }
  read(chunk: Buffer): readonly string[] | null {
    const session = this.#session;
    if (session.capabilities === null) {
      if (this.#kind === 'response') session.capabilities = greetingIn(chunk);
      return session.capabilities === null ? null : [];
    }
    const texts: (string | null)[] = [];
    let bytes = Buffer.concat([this.#rest, chunk]);
    try {
      for (let packet; !session.isOpaque && (packet = packetIn(bytes)) !== null; bytes = bytes.subarray(packet.length))
        texts.push(session[this.#kind](packet));
    } catch (thrown) {
      if (!(thrown instanceof RangeError)) throw thrown;
      session.isOpaque = true;
    }
    this.#rest = session.isOpaque ? Buffer.alloc(0) : bytes;
    return texts.filter((text) => text !== null);
  }
}

export function mysqlDecoder(): WireDecoder {
  const session = new Session();
  return { requests: new PacketReader(session, 'request'), responses: new PacketReader(session, 'response') };
}
