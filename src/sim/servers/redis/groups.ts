/** The commands for consumer groups, which share the entries of a stream. */

import { has, integer, type Call, type Commands, type Run } from './command.ts';
import { Failure, noArray, ok, WrongKind, type Reply } from './reply.ts';
import { answered, border, readingOf, entryReply } from './stream-arguments.ts';
import {
  entryAt,
  firstId,
  idOf,
  inOrder,
  isAfter,
  newStream,
  entryIndex,
  textOf,
  type Group,
  type Id,
  type Pending,
  type Stream,
  type StreamEntry,
} from './stream.ts';

export function groupAt(
  key: string,
  name: string,
  { db }: Call,
  command: string,
): { readonly stream: Stream; readonly group: Group } {
  const stream = db.get(key, 'stream');
  const group = stream?.groups.get(name);
  if (stream !== undefined && group !== undefined) return { stream, group };
  const where = command === 'XREADGROUP' ? ' in XREADGROUP with GROUP option' : '';
  throw new Failure(`NOGROUP No such key '${key}' or consumer group '${name}'${where}`);
}

/** Logs a command whose replay restores this pending entry exactly. */
function logPending(
  call: Call,
  [key, name]: readonly [string, string],
  group: Group,
  { id, consumer, deliveredMs, deliveries }: Pending,
): void {
  const how = ['TIME', String(deliveredMs), 'RETRYCOUNT', String(deliveries), 'FORCE', 'JUSTID'];
  call.log('xclaim', key, name, consumer, '0', textOf(id), ...how, 'LASTID', textOf(group.lastId));
}

export const pendingOf = ({ pending }: Group, consumer?: string): readonly Pending[] =>
  [...pending.values()].filter((one) => consumer === undefined || one.consumer === consumer).sort(inOrder);

const meaningless =
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.';

const readGroup: Run = ([, name = '', consumer = '', ...args], call) => {
  const reading = readingOf(args);
  const { wanted, isAcknowledged, streams } = reading;
  for (const [key] of streams) groupAt(key, name, call, 'XREADGROUP');
  return answered(reading, call, (now) =>
    streams.flatMap(([key, id]): readonly (readonly [string, Reply])[] => {
      const kind = now.db.find(key)?.kind;
      // A group is deleted together with its stream.
      if (kind !== undefined && kind !== 'stream') throw new Failure(new WrongKind().message);
      const { stream, group } = groupAt(key, name, now, 'XREADGROUP');
      group.consumers.set(consumer, now.nowMs);
      if (id !== '>') {
        // The consumer's own pending entries.
        if (id === '$') throw new Failure(meaningless);
        const from = idOf(id, 0);
        const own = pendingOf(group, consumer)
          .filter((one) => isAfter(one.id, from))
          .slice(0, wanted);
        return [[key, own.map((one) => [textOf(one.id), entryAt(stream, one.id)?.fields ?? null])]];
      }
      const index = entryIndex(stream, group.lastId, false);
      const entries = stream.entries.slice(index, wanted === undefined ? undefined : index + wanted);
      const last = entries.at(-1);
      if (last === undefined) return [];
      group.lastId = last.id;
      for (const entry of isAcknowledged ? [] : entries) {
        const pending = { id: entry.id, consumer, deliveredMs: now.nowMs, deliveries: 1 };
        group.pending.set(textOf(entry.id), pending);
        logPending(now, [key, name], group, pending);
      }
      if (isAcknowledged) now.log('xgroup', 'SETID', key, name, textOf(group.lastId));
      now.db.groupsChanged(key);
      return [[key, entries.map(entryReply)]];
    }),
  );
};

function changeGroup([what = '', key = '', name = '', arg = '', ...options]: readonly string[], { db }: Call): Reply {
  const stream = db.get(key, 'stream');
  const command = what.toUpperCase();
  if (stream === undefined && !(command === 'CREATE' && has(options, 'MKSTREAM'))) {
    const hint =
      'The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.';
    throw new Failure(`ERR ${hint}`);
  }
  const startOf = (known: Stream | undefined): Id => (arg === '$' ? (known?.lastId ?? firstId) : idOf(arg, 0));
  if (command === 'CREATE') {
    if (stream?.groups.has(name) === true) throw new Failure('BUSYGROUP Consumer Group name already exists');
    const lastId = startOf(stream);
    db.getOr(key, 'stream', newStream).groups.set(name, { lastId, consumers: new Map(), pending: new Map() });
    if (stream === undefined) db.changed(key);
    else db.groupsChanged(key);
    return ok;
  }
  const group = stream?.groups.get(name);
  if (command === 'DESTROY') {
    if (group === undefined) return 0;
    stream?.groups.delete(name);
    db.groupsChanged(key);
    return 1;
  }
  if (group === undefined) throw new Failure(`NOGROUP No such consumer group '${name}' for key name '${key}'`);
  db.groupsChanged(key);
  switch (command) {
    case 'SETID':
      group.lastId = startOf(stream);
      return ok;
    case 'CREATECONSUMER': {
      const isNew = !group.consumers.has(arg);
      if (isNew) group.consumers.set(arg, 0);
      return isNew ? 1 : 0;
    }
    case 'DELCONSUMER': {
      const own = pendingOf(group, arg);
      for (const { id } of own) group.pending.delete(textOf(id));
      group.consumers.delete(arg);
      return own.length;
    }
    default:
      throw new Failure(`ERR unknown subcommand '${what}'. Try XGROUP HELP.`);
  }
}

function acknowledge([key = '', name = '', ...ids]: readonly string[], { db }: Call): number {
  const known = ids.map((id) => textOf(idOf(id, 0)));
  const group = db.get(key, 'stream')?.groups.get(name);
  const gone = known.filter((id) => group?.pending.delete(id)).length;
  if (gone > 0) db.groupsChanged(key);
  return gone;
}

function pendingIn([key = '', name = '', ...args]: readonly string[], call: Call): Reply {
  const { group } = groupAt(key, name, call, 'XPENDING');
  if (args.length === 0) {
    const all = pendingOf(group);
    if (all.length === 0) return [0, null, null, noArray];
    const consumers = [...new Set(all.map(({ consumer }) => consumer))].sort();
    const counts = consumers.map((one) => [one, String(all.filter(({ consumer }) => consumer === one).length)]);
    return [all.length, textOf((all[0] as Pending).id), textOf((all.at(-1) as Pending).id), counts];
  }
  const isIdle = args[0]?.toUpperCase() === 'IDLE';
  const [from, to, wanted, consumer] = isIdle ? args.slice(2) : args;
  const [low, high, idleMs] = [border(from, true), border(to, false), isIdle ? integer(args[1]) : 0];
  return pendingOf(group, consumer)
    .filter(({ id, deliveredMs }) => !isAfter(low, id) && !isAfter(id, high) && call.nowMs - deliveredMs >= idleMs)
    .slice(0, Math.max(0, integer(wanted)))
    .map(({ id, consumer: owner, deliveredMs, deliveries }) => [
      textOf(id),
      owner,
      call.nowMs - deliveredMs,
      deliveries,
    ]);
}

/** Transfers a pending entry to another consumer. An entry that was deleted from the stream stops being pending. */
function claim(
  call: Call,
  [key, name]: readonly [string, string],
  consumer: string,
  { id, deliveries }: Pick<Pending, 'id' | 'deliveries'>,
  deliveredMs = call.nowMs,
): StreamEntry | null {
  const { stream, group } = groupAt(key, name, call, 'XCLAIM');
  const entry = entryAt(stream, id);
  call.db.groupsChanged(key);
  if (entry === undefined) {
    group.pending.delete(textOf(id));
    call.log('xack', key, name, textOf(id));
    return null;
  }
  const pending = { id, consumer, deliveredMs, deliveries };
  group.pending.set(textOf(id), pending);
  logPending(call, [key, name], group, pending);
  return entry;
}

function claimSome([key = '', name = '', consumer = '', leastIdle, ...args]: readonly string[], call: Call): Reply {
  const idleMs = Math.max(0, integer(leastIdle, 'Invalid min-idle-time argument for XCLAIM'));
  const index = args.findIndex((arg) => !/^\d+(?:-\d+)?$/.test(arg));
  const ids = index < 0 ? args : args.slice(0, index);
  const options = index < 0 ? [] : args.slice(index).map((arg) => arg.toUpperCase());
  for (let i = 0; i < options.length; i++) {
    const option = options[i] ?? '';
    if (['IDLE', 'TIME', 'RETRYCOUNT', 'LASTID'].includes(option) && i + 1 < options.length) i++;
    else if (option !== 'FORCE' && option !== 'JUSTID')
      throw new Failure(`ERR Unrecognized XCLAIM option '${args[index + i] ?? ''}'`);
  }
  const value = (option: string): string | undefined => options[options.indexOf(option) + 1];
  const { group } = groupAt(key, name, call, 'XCLAIM');
  group.consumers.set(consumer, call.nowMs);
  const isJustId = options.includes('JUSTID');
  const atMs = options.includes('TIME')
    ? integer(value('TIME'))
    : call.nowMs - (options.includes('IDLE') ? integer(value('IDLE')) : 0);
  const claimed = ids.flatMap((text): readonly StreamEntry[] => {
    const id = idOf(text, 0);
    const old = group.pending.get(textOf(id));
    if (old === undefined && !options.includes('FORCE')) return [];
    if (old !== undefined && call.nowMs - old.deliveredMs < idleMs) return [];
    const counted = (old?.deliveries ?? 0) + (isJustId ? 0 : 1);
    const deliveries = options.includes('RETRYCOUNT') ? integer(value('RETRYCOUNT')) : counted;
    const entry = claim(call, [key, name], consumer, { id, deliveries }, atMs);
    return entry === null ? [] : [entry];
  });
  if (options.includes('LASTID')) {
    const lastId = idOf(value('LASTID'), 0);
    if (isAfter(lastId, group.lastId)) group.lastId = lastId;
  }
  return claimed.map((entry) => (isJustId ? textOf(entry.id) : entryReply(entry)));
}

function claimIdle(
  [key = '', name = '', consumer = '', leastIdle, start, ...options]: readonly string[],
  call: Call,
): Reply {
  const idleMs = Math.max(0, integer(leastIdle));
  const from = border(start, true);
  const isJustId = has(options, 'JUSTID');
  const index = options.findIndex((arg) => arg.toUpperCase() === 'COUNT');
  const wanted = index < 0 ? 100 : integer(options[index + 1]);
  if (wanted <= 0) throw new Failure('ERR COUNT must be > 0');
  const { group } = groupAt(key, name, call, 'XAUTOCLAIM');
  group.consumers.set(consumer, call.nowMs);
  const [claimed, gone]: [StreamEntry[], string[]] = [[], []];
  let next = firstId;
  for (const pending of pendingOf(group).filter(({ id }) => !isAfter(from, id))) {
    if (claimed.length >= wanted) {
      next = pending.id;
      break;
    }
    if (call.nowMs - pending.deliveredMs < idleMs) continue;
    const { id, deliveries } = pending;
    const entry = claim(call, [key, name], consumer, { id, deliveries: deliveries + (isJustId ? 0 : 1) });
    if (entry === null) gone.push(textOf(id));
    else claimed.push(entry);
  }
  return [textOf(next), claimed.map((entry) => (isJustId ? textOf(entry.id) : entryReply(entry))), gone];
}

export const groups: Commands = {
  xreadgroup: [-7, readGroup],
  xgroup: [-4, changeGroup],
  xack: [-4, acknowledge],
  xpending: [-3, pendingIn],
  xclaim: [-6, claimSome],
  xautoclaim: [-6, claimIdle],
};
