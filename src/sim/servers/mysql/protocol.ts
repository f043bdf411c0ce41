/** MySQL's client/server protocol: packets, values and results. */

export const COM = {
  QUIT: 0x01,
  QUERY: 0x03,
  FIELD_LIST: 0x04,
  CHANGE_USER: 0x11,
  STMT_PREPARE: 0x16,
  STMT_EXECUTE: 0x17,
  STMT_SEND_LONG_DATA: 0x18,
  STMT_CLOSE: 0x19,
  STMT_FETCH: 0x1c,
} as const;

export const CLIENT = {
  COMPRESS: 1 << 5,
  PROTOCOL_41: 1 << 9,
  SSL: 1 << 11,
  SECURE_CONNECTION: 1 << 15,
  MULTI_STATEMENTS: 1 << 16,
  MULTI_RESULTS: 1 << 17,
  DEPRECATE_EOF: 1 << 24,
  QUERY_ATTRIBUTES: 1 << 27,
} as const;

/** The first bytes of responses. */
export const [OK, LOCAL_INFILE, EOF, ERR] = [0x00, 0xfb, 0xfe, 0xff];
const NULL = 0xfb;
const STATUS = { MORE_RESULTS: 0x08, CURSOR_EXISTS: 0x40 } as const;
/** A packet of this size is continued by the next. */
const payloadMax = 0xffffff;

export interface Packet {
  readonly sequence: number;
  readonly payload: Buffer;
  /** Its bytes on the wire. */
  readonly length: number;
}

/** The packet at the start of `bytes`; null if it is incomplete. */
export function packetIn(bytes: Buffer): Packet | null {
  const size = bytes.length < 4 ? Infinity : bytes.readUIntLE(0, 3);
  if (bytes.length < 4 + size) return null;
  const [sequence, payload] = [bytes.readUInt8(3), bytes.subarray(4, 4 + size)];
  if (size < payloadMax) return { sequence, payload, length: 4 + size };
  const more = packetIn(bytes.subarray(4 + size));
  return more && { sequence, payload: Buffer.concat([payload, more.payload]), length: 4 + size + more.length };
}

export function packetOf(sequence: number, payload: Buffer): Buffer {
  const head = Buffer.of(0, 0, 0, sequence);
  head.writeUIntLE(Math.min(payload.length, payloadMax), 0, 3);
  const more = payload.length < payloadMax ? [] : [packetOf(sequence + 1, payload.subarray(payloadMax))];
  return Buffer.concat([head, payload.subarray(0, payloadMax), ...more]);
}

/** Reads the fields of a payload in order. Throws a RangeError at its end. */
export class Fields {
  #rest: Buffer;
  constructor(payload: Buffer, from = 0) {
    this.#rest = payload.subarray(from);
  }
  get rest(): Buffer {
    return this.#rest;
  }
  bytes(count: number): Buffer {
    if (count > this.#rest.length) throw new RangeError('a packet is too short');
    const taken = this.#rest.subarray(0, count);
    this.#rest = this.#rest.subarray(count);
    return taken;
  }
  int(bytes: number): number {
    return this.bytes(bytes).readUIntLE(0, bytes);
  }
  /** A length-encoded integer. */
  length(): number {
    const first = this.int(1);
    if (first === 0xfe) return Number(this.bytes(8).readBigUInt64LE());
    return first < NULL ? first : this.int(first === 0xfc ? 2 : 3);
  }
  text(): string | null {
    if (this.#rest[0] !== NULL) return this.bytes(this.length()).toString();
    this.bytes(1);
    return null;
  }
}

export interface ValueType {
  readonly code: number;
  readonly isUnsigned: boolean;
}

const TYPE = { FLOAT: 4, DOUBLE: 5, TIMESTAMP: 7, LONGLONG: 8, DATE: 10, TIME: 11, DATETIME: 12 } as const;
/** TINY, SHORT, LONG, INT24 and YEAR. */
const integerBytes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 9: 4, 13: 2 };
const twoDigits = (value: number): string => String(value).padStart(2, '0');

function timeOf(fields: Fields, code: number): string {
  const own = new Fields(Buffer.concat([fields.bytes(fields.int(1)), Buffer.alloc(12)]));
  const clock = (days: number): string => [24 * days + own.int(1), own.int(1), own.int(1)].map(twoDigits).join(':');
  if (code === TYPE.TIME) return `${own.int(1) === 0 ? '' : '-'}${clock(own.int(4))}`;
  const date = [own.int(2), own.int(1), own.int(1)].map(twoDigits).join('-');
  return code === TYPE.DATE ? date : `${date} ${clock(0)}`;
}

/** A value of a prepared statement's parameters or rows. */
export function binaryValue(fields: Fields, { code, isUnsigned }: ValueType): string {
  const size = integerBytes[code];
  if (size !== undefined) return String(isUnsigned ? fields.int(size) : fields.bytes(size).readIntLE(0, size));
  switch (code) {
    case TYPE.LONGLONG:
      return String(isUnsigned ? fields.bytes(8).readBigUInt64LE() : fields.bytes(8).readBigInt64LE());
    case TYPE.FLOAT:
      return String(Number(fields.bytes(4).readFloatLE().toPrecision(7)));
    case TYPE.DOUBLE:
      return String(fields.bytes(8).readDoubleLE());
    case TYPE.TIMESTAMP:
    case TYPE.DATE:
    case TYPE.TIME:
    case TYPE.DATETIME:
      return timeOf(fields, code);
    default:
      return fields.text() ?? 'null';
  }
}

export type Row = readonly (string | null)[];

export const isBitSet = (bits: Buffer, i: number): boolean => ((bits[i >> 3] ?? 0) & (1 << (i & 7))) !== 0;

function rowOf(payload: Buffer, columns: readonly ValueType[], isBinary: boolean): Row {
  const fields = new Fields(payload, isBinary ? 1 : 0);
  if (!isBinary) return columns.map(() => fields.text());
  const nulls = fields.bytes((columns.length + 9) >> 3);
  return columns.map((type, i) => (isBitSet(nulls, i + 2) ? null : binaryValue(fields, type)));
}

/** It gets one payload at each `yield`. */
export type Parser<Value> = Generator<undefined, Value, Buffer>;

export function* columnsOf(count: number): Parser<readonly ValueType[]> {
  const columns: ValueType[] = [];
  while (columns.length < count) {
    // The fields of fixed size come last.
    const fields = new Fields(yield, -6);
    columns.push({ code: fields.int(1), isUnsigned: (fields.int(2) & 0x20) !== 0 });
  }
  return columns;
}

export type Result = { readonly rows: readonly Row[] } | { readonly changed: number } | { readonly error: string };

export const errorIn = (payload: Buffer): string => payload.toString('utf8', 3).replace(/^#.{5}/, '');
export const isEnd = (payload: Buffer): boolean =>
  payload[0] === ERR || (payload[0] === EOF && payload.length < payloadMax);

function okIn(payload: Buffer): { readonly changed: number; readonly status: number } {
  const fields = new Fields(payload, 1);
  const [changed] = [fields.length(), fields.length()];
  return { changed, status: fields.int(2) };
}

/** Parses the response to a statement. `prepared` is null for one that was sent as text. */
export function* resultsOf(
  hasEof: boolean,
  prepared: { columns: readonly ValueType[] } | null,
): Parser<readonly Result[]> {
  const results: Result[] = [];
  for (let status: number = STATUS.MORE_RESULTS; (status & STATUS.MORE_RESULTS) !== 0;) {
    let payload = yield;
    // MariaDB reports progress as the error 65535.
    if (payload[0] === LOCAL_INFILE || (payload[0] === ERR && payload.readUInt16LE(1) === 0xffff)) continue;
    if (payload[0] === ERR) return [...results, { error: errorIn(payload) }];
    if (payload[0] === OK) {
      const ok = okIn(payload);
      results.push({ changed: ok.changed });
      ({ status } = ok);
      continue;
    }
    const head = new Fields(payload);
    const count = head.length();
    // MariaDB leaves out the columns of a prepared statement if the client has them already.
    const columns = prepared !== null && head.rest[0] === 0 ? prepared.columns : yield* columnsOf(count);
    if (prepared !== null) prepared.columns = columns;
    const rows: Row[] = [];
    results.push({ rows });
    if (hasEof && ((yield).readUInt16LE(3) & STATUS.CURSOR_EXISTS) !== 0) break;
    for (payload = yield; !isEnd(payload); payload = yield) rows.push(rowOf(payload, columns, prepared !== null));
    if (payload[0] === ERR) return [...results, { error: errorIn(payload) }];
    status = hasEof ? payload.readUInt16LE(3) : okIn(payload).status;
  }
  return results;
}
