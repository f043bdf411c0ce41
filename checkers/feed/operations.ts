/** Validates and reads the operations of the workload `feed`. docs/guides/feeds.md specifies them. */

import { fieldsOf, formatValue, isFields, isList, listOf, textOf, type Json } from '../../src/core/json.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { acknowledgedAt, hasFailed, isOk, isWhole, nameOf, resultObjection } from '../data/data-checker.ts';
import { beginning, formatPosition } from './feed.ts';
import type { Change, Feed, Guarantees, Message, Position, Read, Response, Stream, Update } from './feed.ts';

const isListOf = (value: Json | undefined, fits: (item: Json) => boolean): boolean =>
  value !== undefined && isList(value) && value.every(fits);

const isPosition = (value: Json | undefined): boolean =>
  isWhole(value) || (isListOf(value, isWhole) && listOf(value).length > 0);
const areOptionalPositions = (...values: readonly (Json | undefined)[]): boolean =>
  values.every((value) => value === undefined || value === null || isPosition(value));

const isWrite = (value: Json): boolean => isList(value) && value.length === 2 && typeof value[0] === 'string';
const isChange = (value: Json): boolean => isList(value) && isPosition(value[0]) && isWrite(value.slice(1));

export const isChangeResult = (result: Json): boolean => result === null || isListOf(result, isChange);

export const isReadResult = (result: Json): boolean =>
  !isFields(result) || ('value' in result && areOptionalPositions(result['position'], result['upTo']));

export function isMessage(message: Json): boolean {
  const { changes, upTo, compacted } = fieldsOf(message);
  if (!areOptionalPositions(upTo, compacted)) return false;
  return changes === undefined ? isPosition(upTo ?? compacted) : isListOf(changes, isChange);
}

function isBatch(batch: Json): boolean {
  const { stream, after, prefix = '', messages, mustReach } = fieldsOf(batch);
  const isNamed = stream !== undefined && typeof prefix === 'string';
  return isNamed && areOptionalPositions(after, mustReach) && isListOf(messages, isMessage);
}

export function objection(operation: Pair): string | null {
  const { f, key, value } = operation.invocation;
  const { changes, before } = fieldsOf(value);
  switch (f) {
    case 'change':
      if (!isListOf(changes, isWrite)) return `change takes { changes: [[key, value], …] }, not ${formatValue(value)}`;
      return resultObjection(operation, '[[position, key, value], …] or null', isChangeResult);
    case 'read':
      if (key === undefined) return 'read needs a key';
      return resultObjection(operation, 'a value, or { value, position, upTo }', isReadResult);
    case 'watch':
      return resultObjection(operation, '[{ stream, after, prefix, messages }, …]', (all) => isListOf(all, isBatch));
    case 'compact':
      return areOptionalPositions(before) ? null : `compact takes { before: position }, not ${formatValue(value)}`;
    default:
      return null;
  }
}

/** Why the updates of a history can't be told apart; null if they can. */
export function repeatedWrite({ updates }: Feed): string | null {
  const written = new Set<string>();
  for (const [key, value] of updates.flatMap(({ requested }) => [...requested])) {
    const id = nameOf([key, value]);
    if (value !== null && written.has(id))
      return `two updates set ${key} to ${formatValue(value)}, and the checker needs unique values`;
    written.add(id);
  }
  return null;
}

/** Null is the beginning of the log. */
export const parsePosition = (value: Json | undefined): Position =>
  typeof value === 'number' ? [value] : ((value ?? beginning) as Position);

const parseOptional = (value: Json | undefined): Position | undefined =>
  isPosition(value) ? parsePosition(value) : undefined;

const parseChanges = (changes: Json | undefined): readonly Change[] =>
  listOf(changes)
    .map(listOf)
    .map(([position, key, value = null]) => ({ position: parsePosition(position), key: textOf(key), value }));

const resultOf = (operation: Pair): Json => (isOk(operation) ? (operation.completion?.value ?? null) : null);

const parseUpdate = (by: Pair): Update => ({
  by,
  requested: new Map(fieldsOf(by.invocation.value)['changes'] as readonly (readonly [string, Json])[]),
  isRefused: hasFailed(by),
  reported: resultOf(by) === null ? null : parseChanges(resultOf(by)),
});

function parseRead(by: Pair, mayLag: boolean): Read & Response {
  const { key = '' } = by.invocation;
  const result = resultOf(by);
  const fields = isFields(result) ? result : fieldsOf({ value: result });
  const { value = null } = fields;
  const [position, upTo] = [fields['position'], fields['upTo']].map(parseOptional);
  const read = { by, key, at: upTo, upTo, mayLag };
  if (position !== undefined) return { ...read, found: { position }, changes: [{ position, key, value }] };
  return { ...read, found: value === null ? null : { value }, changes: [] };
}

function parseStreams(watches: readonly Pair[]): readonly Stream[] {
  const batches = watches
    .toSorted((a, b) => acknowledgedAt(a) - acknowledgedAt(b))
    .flatMap((by) => listOf(resultOf(by)).map((batch) => ({ by, fields: fieldsOf(batch) })));
  const byStream = Map.groupBy(batches, ({ fields }) => nameOf(fields['stream'] ?? null));
  return Array.from(byStream, ([id, own]) => {
    const first = own[0]?.fields ?? {};
    const [after, prefix, node] = [parsePosition(first['after']), textOf(first['prefix']), textOf(first['node'])];
    const name = `stream ${id}${node && ` at ${node}`}`;
    const start = after === beginning ? 'from the beginning' : `after position ${formatPosition(after)}`;
    const messages = own.flatMap(({ by, fields: { messages: received, mustReach } }): readonly Message[] => [
      ...listOf(received)
        .map(fieldsOf)
        .map(({ changes, upTo, compacted }) => ({
          by,
          changes: parseChanges(changes),
          upTo: parseOptional(upTo),
          compacted: parseOptional(compacted),
        })),
      ...(isPosition(mustReach) ? [{ by, changes: [], mustReach: parsePosition(mustReach) }] : []),
    ]);
    return { name, description: `${name} watched ${prefix && `${prefix}* `}${start}`, after, prefix, messages };
  });
}

/** The operations must have no `objection`. */
export function parseFeed(operations: readonly Pair[], { staleReads }: Guarantees): Feed {
  const named = (f: string): readonly Pair[] => operations.filter(({ invocation }) => invocation.f === f);
  const updates = named('change').map(parseUpdate);
  const reads = named('read')
    .filter(isOk)
    .map((by) => parseRead(by, staleReads));
  const streams = parseStreams(named('watch').filter(isOk));
  const compactions = named('compact')
    .filter((by) => !hasFailed(by))
    .map((by) => ({ by, before: parsePosition(fieldsOf(by.invocation.value)['before']) }));
  const responses = [
    ...updates.flatMap(({ by, reported }) => (reported === null ? [] : { by, changes: reported })),
    ...reads,
    // A marker may only repeat a start in the future, so it does not show how far the log has got.
    ...streams.flatMap(({ messages }) => messages.map(({ by, changes }) => ({ by, changes }))),
  ];
  return { unit: 'position', updates, compactions, responses, reads, streams };
}
