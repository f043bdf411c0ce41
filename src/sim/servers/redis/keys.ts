/** The commands for keys of any type. */

import { has, integer, pattern, syntaxError, type Call, type Commands, type Run } from './command.ts';
import type { Database, Entry, Kinds } from './database.ts';
import { Failure, ok, status, type Reply } from './reply.ts';
import { scanOptions, step } from './scan.ts';
import { SortedSet } from './sorted-set.ts';
import { copyOf } from './stream.ts';

/** `byS`: the argument is in seconds. `isAt`: it is a timestamp, not a duration. */
const expireIn =
  (name: string, byS: boolean, isAt: boolean): Run =>
  ([key = '', amount, ...options], { db, nowMs, log }) => {
    const value = integer(amount) * (byS ? 1000 : 1);
    const untilMs = isAt ? value : nowMs + value;
    if (!Number.isSafeInteger(untilMs)) throw new Failure(`ERR invalid expire time in '${name}' command`);
    const args = options.map((arg) => arg.toUpperCase());
    const unknown = args.find((arg) => !['NX', 'XX', 'GT', 'LT'].includes(arg));
    if (unknown !== undefined) throw new Failure(`ERR Unsupported option ${options[args.indexOf(unknown)] ?? ''}`);
    if (has(args, 'NX') && args.length > 1)
      throw new Failure('ERR NX and XX, GT or LT options at the same time are not compatible');
    if (has(args, 'GT') && has(args, 'LT'))
      throw new Failure('ERR GT and LT options at the same time are not compatible');
    const entry = db.find(key);
    if (entry === undefined) return 0;
    const old = entry.untilMs;
    const isWanted =
      !(has(args, 'NX') && old < Infinity) &&
      !(has(args, 'XX') && old === Infinity) &&
      !(has(args, 'GT') && untilMs <= old) &&
      !(has(args, 'LT') && untilMs >= old);
    if (!isWanted) return 0;
    if (untilMs <= nowMs) {
      db.delete(key);
      log('del', key);
      return 1;
    }
    db.set(key, entry.kind, entry.value, untilMs);
    log('pexpireat', key, String(untilMs));
    return 1;
  };

/** Replies -2 for a missing key, and -1 for one without expiry. */
const timeOf =
  (unitMs: number, isAt: boolean): Run =>
  ([key = ''], { db, nowMs }) => {
    const untilMs = db.find(key)?.untilMs;
    if (untilMs === undefined) return -2;
    if (untilMs === Infinity) return -1;
    return Math.floor(((isAt ? untilMs : untilMs - nowMs) + (isAt ? 0 : unitMs / 2)) / unitMs);
  };

const remove: Run = (keys, { db }) => keys.filter((key) => db.delete(key)).length;
const exists: Run = (keys, { db }) => keys.filter((key) => db.find(key) !== undefined).length;

function rename(from: string, to: string, { db }: Call, mayReplace: boolean): boolean {
  const entry = db.find(from);
  if (entry === undefined) throw new Failure('ERR no such key');
  if (!mayReplace && db.find(to) !== undefined) return false;
  if (from === to) return true;
  db.delete(from);
  db.set(to, entry.kind, entry.value, entry.untilMs);
  return true;
}

/** Copies a value, so that later changes to the original do not affect it. */
function copied({ kind, value }: Entry): Entry['value'] {
  switch (kind) {
    case 'string':
      return value;
    case 'hash':
      return new Map(value as Kinds['hash']);
    case 'list':
      return [...(value as Kinds['list'])];
    case 'set':
      return new Set(value as Kinds['set']);
    case 'stream':
      return copyOf(value as Kinds['stream']);
    case 'zset': {
      const copy = new SortedSet();
      for (const { member, score } of (value as SortedSet).all) copy.put(member, score);
      return copy;
    }
  }
}

function copy([from = '', to = '', ...options]: readonly string[], call: Call, databases: readonly Database[]): Reply {
  let [target, mayReplace] = [call.db, false];
  for (let i = 0; i < options.length; i++) {
    if (has(options.slice(i, i + 1), 'REPLACE')) mayReplace = true;
    else if (has(options.slice(i, i + 1), 'DB') && i + 1 < options.length) {
      const chosen = databases[integer(options[++i])];
      if (chosen === undefined) throw new Failure('ERR DB index is out of range');
      target = chosen;
    } else throw syntaxError();
  }
  if (from === to && target === call.db) throw new Failure('ERR source and destination objects are the same');
  const entry = call.db.find(from);
  if (entry === undefined || (target.find(to) !== undefined && !mayReplace)) return 0;
  target.set(to, entry.kind, copied(entry), entry.untilMs);
  return 1;
}

function scan([cursor, ...args]: readonly string[], { db }: Call): Reply {
  const { matches, type, wanted } = scanOptions(args);
  const { next, found } = step(db.keys(), cursor, wanted);
  return [next, found.filter((key) => matches(key) && (type === undefined || db.find(key)?.kind === type))];
}

/** Whether there are few enough, and short enough, members for a listpack. */
const isPacked = (texts: Iterable<string>, most: number): boolean => {
  const all = [...texts];
  return all.length <= most && all.every(({ length }) => length <= 64);
};

/** The encoding that Redis would use for a value. */
function encodingOf({ kind, value }: Entry): string {
  switch (kind) {
    case 'string': {
      const text = value as string;
      if (/^(?:0|-?[1-9]\d{0,18})$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text)) return 'int';
      return text.length <= 44 ? 'embstr' : 'raw';
    }
    case 'hash':
      return isPacked([...(value as Kinds['hash'])].flat(), 1024) ? 'listpack' : 'hashtable';
    case 'set': {
      const set = value as Kinds['set'];
      if (set.size <= 512 && [...set].every((one) => /^(?:0|-?[1-9]\d{0,17})$/.test(one))) return 'intset';
      return isPacked(set, 128) ? 'listpack' : 'hashtable';
    }
    case 'zset':
      return isPacked(
        (value as SortedSet).all.map(({ member }) => member),
        128,
      )
        ? 'listpack'
        : 'skiplist';
    case 'list':
      return (value as Kinds['list']).reduce((sum, { length }) => sum + length + 2, 0) <= 8192
        ? 'listpack'
        : 'quicklist';
    case 'stream':
      return 'stream';
  }
}

function object([what = '', key = '']: readonly string[], { db }: Call): Reply {
  const entry = db.find(key);
  if (entry === undefined) return null;
  switch (what.toUpperCase()) {
    case 'ENCODING':
      return encodingOf(entry);
    case 'REFCOUNT':
      return 1;
    case 'IDLETIME':
      return 0;
    default:
      throw new Failure(
        'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
      );
  }
}

const removeAll =
  (databases: (call: Call) => readonly Database[]): Run =>
  ([how], call) => {
    if (how !== undefined && !has([how], 'ASYNC') && !has([how], 'SYNC')) throw syntaxError();
    for (const database of databases(call)) database.clear();
    return ok;
  };

export const keys = (databases: readonly Database[]): Commands => ({
  del: [-2, remove],
  unlink: [-2, remove],
  exists: [-2, exists],
  touch: [-2, exists],
  type: [2, ([key = ''], { db }) => status(db.find(key)?.kind ?? 'none')],
  expire: [-3, expireIn('expire', true, false)],
  pexpire: [-3, expireIn('pexpire', false, false)],
  expireat: [-3, expireIn('expireat', true, true)],
  pexpireat: [-3, expireIn('pexpireat', false, true)],
  ttl: [2, timeOf(1000, false)],
  pttl: [2, timeOf(1, false)],
  expiretime: [2, timeOf(1000, true)],
  pexpiretime: [2, timeOf(1, true)],
  persist: [
    2,
    ([key = ''], { db }) => {
      const entry = db.find(key);
      if (entry === undefined || entry.untilMs === Infinity) return 0;
      db.set(key, entry.kind, entry.value);
      return 1;
    },
  ],
  rename: [
    3,
    ([from = '', to = ''], call) => {
      rename(from, to, call, true);
      return ok;
    },
  ],
  renamenx: [3, ([from = '', to = ''], call) => (rename(from, to, call, false) ? 1 : 0)],
  copy: [-3, (args, call) => copy(args, call, databases)],
  keys: [2, ([glob = ''], { db }) => db.keys().filter(pattern(glob))],
  scan: [-2, scan],
  randomkey: [
    1,
    (_args, { db }) => {
      const all = db.keys();
      return all[Math.floor(Math.random() * all.length)] ?? null;
    },
  ],
  object: [-2, object],
  dbsize: [1, (_args, { db }) => db.keys().length],
  flushdb: [-1, removeAll(({ db }) => [db])],
  flushall: [-1, removeAll(() => databases)],
  move: [
    3,
    ([key = '', to], { db }) => {
      const target = databases[integer(to)];
      if (target === undefined) throw new Failure('ERR DB index is out of range');
      if (target === db) throw new Failure('ERR source and destination objects are the same');
      const entry = db.find(key);
      if (entry === undefined || target.find(key) !== undefined) return 0;
      db.delete(key);
      target.set(key, entry.kind, entry.value, entry.untilMs);
      return 1;
    },
  ],
  swapdb: [
    3,
    ([one, other]) => {
      const [first, second] = [databases[integer(one)], databases[integer(other)]];
      if (first === undefined || second === undefined) throw new Failure('ERR DB index is out of range');
      if (first !== second) first.swap(second);
      return ok;
    },
  ],
});
