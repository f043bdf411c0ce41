/** The commands for strings, counters and bits. */

import { big, count, float, inPairs, integer, span, syntaxError, type Call, type Commands } from './command.ts';
import { sumOf } from './decimal.ts';
import { Failure, ok, type Reply } from './reply.ts';

const bytesMax = 512 * 1024 * 1024;

/** The expiry time for an option such as `EX 10`, in ms since 1970. */
function expiry(name: string, amount: string | undefined, nowMs: number, command: string): number {
  const value = integer(amount);
  const ms = name.startsWith('EX') ? value * 1000 : value;
  if (value <= 0 || !Number.isSafeInteger(ms)) throw new Failure(`ERR invalid expire time in '${command}' command`);
  return name.endsWith('AT') ? ms : nowMs + ms;
}
const isExpiry = (arg: string): boolean => /^(?:EX|PX|EXAT|PXAT)$/.test(arg);

function put({ db, log }: Call, key: string, value: string, untilMs = Infinity): void {
  db.set(key, 'string', value, untilMs);
  if (untilMs < Infinity) log('set', key, value, 'PXAT', String(untilMs));
}

function set([key = '', value = '', ...options]: readonly string[], call: Call): Reply {
  const { db, nowMs } = call;
  const before = db.find(key);
  let untilMs: number | undefined;
  const flags = new Set<string>();
  for (let i = 0; i < options.length; i++) {
    const arg = options[i]?.toUpperCase() ?? '';
    if (isExpiry(arg) && untilMs === undefined) untilMs = expiry(arg, options[++i], nowMs, 'set');
    else if (['NX', 'XX', 'GET', 'KEEPTTL'].includes(arg)) flags.add(arg);
    else throw syntaxError();
  }
  if ((flags.has('NX') && flags.has('XX')) || (flags.has('KEEPTTL') && untilMs !== undefined)) throw syntaxError();
  const old = flags.has('GET') ? (db.get(key, 'string') ?? null) : undefined;
  if (flags.has(before === undefined ? 'XX' : 'NX')) return old ?? null;
  put(call, key, value, flags.has('KEEPTTL') ? before?.untilMs : untilMs);
  return old === undefined ? ok : old;
}

function add(key: string, by: bigint, { db }: Call): bigint {
  const sum = big(db.get(key, 'string') ?? '0') + by;
  if (BigInt.asIntN(64, sum) !== sum) throw new Failure('ERR increment or decrement would overflow');
  change(db, key, String(sum));
  return sum;
}

/** Sets the value, and keeps the key's TTL. */
const change = (db: Call['db'], key: string, value: string): void =>
  db.set(key, 'string', value, db.find(key)?.untilMs);

/**
 * Like `span`, but an end before the start of the string means its first byte, unless both indices are negative and in
 * the wrong order.
 */
function bytes(from: string | undefined, to: string | undefined, size: number): readonly [from: number, end: number] {
  const [first, last] = [integer(from), integer(to)];
  if (first < 0 && last < 0 && first > last) return [0, 0];
  return span(first, Math.max(last, last < 0 ? -size : last), size);
}

const byteOf = (text: string, position: number): number => (position < text.length ? text.charCodeAt(position) : 0);

function setBit([key = '', position, bit]: readonly string[], { db }: Call): number {
  const offset = count(position, 'bit offset is not an integer or out of range');
  if (bit !== '0' && bit !== '1') throw new Failure('ERR bit is not an integer or out of range');
  const before = db.get(key, 'string') ?? '';
  const text = before.padEnd((offset >> 3) + 1, '\0');
  const old = byteOf(text, offset >> 3);
  const mask = 128 >> (offset & 7);
  const byte = String.fromCharCode(bit === '1' ? old | mask : old & ~mask);
  const after = text.slice(0, offset >> 3) + byte + text.slice((offset >> 3) + 1);
  if (after !== before) change(db, key, after);
  return (old & mask) === 0 ? 0 : 1;
}

function bitCount([key = '', from = '0', to = '-1', unit = 'BYTE']: readonly string[], { db }: Call): number {
  const text = db.get(key, 'string') ?? '';
  const isBits = unit.toUpperCase() === 'BIT';
  const [first, end] = bytes(from, to, isBits ? text.length * 8 : text.length);
  let ones = 0;
  for (let i = isBits ? first : first * 8; i < (isBits ? end : end * 8); i++) {
    if ((byteOf(text, i >> 3) & (128 >> (i & 7))) !== 0) ones++;
  }
  return ones;
}

const substring = ([key = '', from, to]: readonly string[], { db }: Call): string => {
  const text = db.get(key, 'string') ?? '';
  return text.slice(...bytes(from, to, text.length));
};

const withExpiry =
  (name: 'EX' | 'PX', command: string) =>
  ([key = '', amount, value = '']: readonly string[], call: Call): Reply => {
    put(call, key, value, expiry(name, amount, call.nowMs, command));
    return ok;
  };

export const strings: Commands = {
  get: [2, ([key = ''], { db }) => db.get(key, 'string') ?? null],
  set: [-3, set],
  setnx: [
    3,
    ([key = '', value = ''], { db }) => {
      if (db.find(key) !== undefined) return 0;
      db.set(key, 'string', value);
      return 1;
    },
  ],
  setex: [4, withExpiry('EX', 'setex')],
  psetex: [4, withExpiry('PX', 'psetex')],
  getset: [
    3,
    ([key = '', value = ''], { db }) => {
      const old = db.get(key, 'string') ?? null;
      db.set(key, 'string', value);
      return old;
    },
  ],
  getdel: [
    2,
    ([key = ''], { db }) => {
      const old = db.get(key, 'string') ?? null;
      db.delete(key);
      return old;
    },
  ],
  getex: [
    -2,
    ([key = '', option, amount, ...more], { db, nowMs, log }) => {
      const old = db.get(key, 'string');
      const arg = option?.toUpperCase() ?? '';
      if (more.length > 0 || (option !== undefined && arg !== 'PERSIST' && !isExpiry(arg))) throw syntaxError();
      if (old === undefined || option === undefined) return old ?? null;
      const untilMs = arg === 'PERSIST' ? Infinity : expiry(arg, amount, nowMs, 'getex');
      if (untilMs === db.find(key)?.untilMs) return old;
      db.set(key, 'string', old, untilMs);
      if (untilMs < Infinity) log('pexpireat', key, String(untilMs));
      return old;
    },
  ],
  mget: [
    -2,
    (keys, { db }) =>
      keys.map((key) => {
        const entry = db.find(key);
        return entry?.kind === 'string' ? (entry.value as string) : null;
      }),
  ],
  mset: [
    -3,
    (args, { db }) => {
      if (args.length % 2 === 1) throw new Failure("ERR wrong number of arguments for 'mset' command");
      for (const [key, value] of inPairs(args)) db.set(key, 'string', value);
      return ok;
    },
  ],
  msetnx: [
    -3,
    (args, { db }) => {
      if (args.length % 2 === 1) throw new Failure("ERR wrong number of arguments for 'msetnx' command");
      const pairs = inPairs(args);
      if (pairs.some(([key]) => db.find(key) !== undefined)) return 0;
      for (const [key, value] of pairs) db.set(key, 'string', value);
      return 1;
    },
  ],
  append: [
    3,
    ([key = '', more = ''], { db }) => {
      const text = (db.get(key, 'string') ?? '') + more;
      change(db, key, text);
      return text.length;
    },
  ],
  strlen: [2, ([key = ''], { db }) => (db.get(key, 'string') ?? '').length],
  incr: [2, ([key = ''], call) => add(key, 1n, call)],
  decr: [2, ([key = ''], call) => add(key, -1n, call)],
  incrby: [3, ([key = '', by = ''], call) => add(key, big(by), call)],
  decrby: [
    3,
    ([key = '', by = ''], call) => {
      if (big(by) === -(2n ** 63n)) throw new Failure('ERR decrement would overflow');
      return add(key, -big(by), call);
    },
  ],
  incrbyfloat: [
    3,
    ([key = '', by = ''], { db, log }) => {
      const old = db.get(key, 'string') ?? '0';
      if (!Number.isFinite(float(old) + float(by))) throw new Failure('ERR increment would produce NaN or Infinity');
      const sum = sumOf(old, by);
      change(db, key, sum);
      log('set', key, sum, 'KEEPTTL');
      return sum;
    },
  ],
  getrange: [4, substring],
  substr: [4, substring],
  setrange: [
    4,
    ([key = '', position, part = ''], { db }) => {
      const offset = count(position, 'offset is out of range');
      const old = db.get(key, 'string') ?? '';
      if (part === '') return old.length;
      if (offset + part.length > bytesMax)
        throw new Failure('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
      const text = old.slice(0, offset).padEnd(offset, '\0') + part + old.slice(offset + part.length);
      change(db, key, text);
      return text.length;
    },
  ],
  setbit: [4, setBit],
  getbit: [
    3,
    ([key = '', position], { db }) => {
      const offset = count(position, 'bit offset is not an integer or out of range');
      return (byteOf(db.get(key, 'string') ?? '', offset >> 3) & (128 >> (offset & 7))) === 0 ? 0 : 1;
    },
  ],
  bitcount: [-2, bitCount],
};
