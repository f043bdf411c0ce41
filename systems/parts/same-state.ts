/** The invariant that replicas which have applied the same commands have the same machine and session state. */

import type { Invariant, Json } from '../../src/definitions/protocol.ts';
import { applied } from './changed.ts';
import type { ReplicaState } from './same-order.ts';

/** The sampling interval. Only some states are compared, because a state is large and grows with the commands. */
const everyAfter = (commands: number): number => 4 << (31 - Math.clz32(Math.max(1, commands / 100)));

const isTable = (state: Json): state is readonly (readonly Json[])[] =>
  Array.isArray(state) && state.every((row) => Array.isArray(row));

/**
 * If commands commute, replicas may have inserted keys and sessions in different orders, so rows are compared as a set.
 */
const rowsOf = (state: Json): readonly string[] =>
  isTable(state) ? state.map((row) => JSON.stringify(row)).sort() : [JSON.stringify(state)];

function textOf(saved: Json): string {
  const { machine = null, sessions = null } = saved as Readonly<Record<string, Json>>;
  return [...rowsOf(machine), '', ...rowsOf(sessions)].join('\n');
}

const excerptMax = 60;

interface Difference {
  /** The names of the fields that lead to it. Without any, the indices of the items do. */
  readonly path: readonly string[];
  readonly values: readonly [Json | undefined, Json | undefined];
}

const isNested = (value: Json | undefined): value is Readonly<Record<string, Json>> =>
  typeof value === 'object' && value !== null;

/** The first and innermost parts in which two values differ. */
function differenceOf(
  one: Json | undefined,
  other: Json | undefined,
  fields: readonly string[] = [],
  indices = '',
): Difference {
  const whole: Difference = {
    path: fields.length > 0 || indices === '' ? fields : [`item ${indices}`],
    values: [one, other],
  };
  if (!isNested(one) || !isNested(other)) return whole;
  const name = Object.keys({ ...one, ...other }).find(
    (field) => JSON.stringify(one[field]) !== JSON.stringify(other[field]),
  );
  if (name === undefined) return whole;
  return Array.isArray(one)
    ? differenceOf(one[name], other[name], fields, `${indices}[${name}]`)
    : differenceOf(one[name], other[name], [...fields, name]);
}

function excerptOf(value: Json | undefined): string {
  const text = value === undefined ? 'nothing' : JSON.stringify(value);
  return text.length > excerptMax ? `${text.slice(0, excerptMax)}…` : text;
}

/** The rows that only the first text has. A table's row begins with its key or session, and the rest is its content. */
function ownRows(text: string, other: string) {
  const [lines, shared] = [text.split('\n'), new Set(other.split('\n'))];
  const sessionsFrom = lines.indexOf('');
  return lines.flatMap((line, at) => {
    if (shared.has(line)) return [];
    const row = JSON.parse(line) as Json;
    const [id, ...cells] = Array.isArray(row) ? (row as readonly Json[]) : [];
    const content = cells.length > 1 ? cells : (cells[0] ?? row);
    if (at > sessionsFrom && typeof id === 'number')
      return { name: `session ${id}`, content, subject: { sessions: [id] } };
    return typeof id === 'string'
      ? { name: id, content, subject: { keys: [id] } }
      : { name: '', content: row, subject: {} };
  });
}

/** What each of two states has at their first difference. */
function compare(one: string, other: string) {
  const sides = [ownRows(one, other), ownRows(other, one)];
  const { name = '', subject = {} } = sides.flat()[0] ?? {};
  const [own, others] = sides.map((rows) => rows.find((row) => row.name === name)?.content);
  const { path, values } = differenceOf(own, others);
  const where = [path.join('.'), name].filter((part) => part !== '').join(' of ');
  return { own: excerptOf(values[0]) + (where === '' ? '' : ` in ${where}`), other: excerptOf(values[1]), subject };
}

export const sameState: Invariant<Pick<ReplicaState, 'deliveries' | 'saved'>> = {
  name: 'same-state',
  promise:
    'replicas that have applied the same commands are in the same state, and cache the same responses (Schneider 1990)',
  otherwise: 'a client reads a different value at the next node, or a retried command executes twice',
  changes: applied,
  watch(replicas) {
    /** By the number of delivered commands and their fingerprint, whose 32 bits alone may recur in a run. */
    const known = new Map<string, { readonly text: string; readonly by: string }>();
    return {
      onEvent(id) {
        const replica = replicas.node(id);
        if (replica === null) return null;
        const { count, place } = replica.deliveries;
        if (place % everyAfter(count) !== 0) return null;
        const text = textOf(replica.saved());
        const key = `${count} ${place}`;
        const first = known.get(key);
        if (first === undefined) known.set(key, { text, by: id });
        if (first === undefined || first.text === text) return null;
        const { own, other, subject: ofRow } = compare(text, first.text);
        // States are only sampled, so the last command need not be the one after which they differ.
        const subject = { nodes: [first.by], ...ofRow, topics: ['snapshot'] };
        const commands = count === 1 ? 'command' : `${count} commands`;
        if (first.by === id)
          return {
            reason: `${id} has reached a different state than before after the same ${commands}: it has ${own} where it had ${other}`,
            ...subject,
          };
        return {
          reason: `${id} and ${first.by} have applied the same ${commands}, and are in different states: ${id} has ${own} where ${first.by} has ${other}`,
          ...subject,
        };
      },
    };
  },
};
