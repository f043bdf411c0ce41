/** The invariant that replicas which have applied the same commands have the same machine and session state. */

import type { Invariant, Json } from '../protocol.ts';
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

const context = { before: 40, after: 60 };

/** The part of each text around their first difference. */
function excerptsOf(one: string, other: string): readonly string[] {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  const [from, to] = [Math.max(0, at - context.before), at + context.after];
  return [one, other].map(
    (text) =>
      `${from > 0 ? '…' : ''}${text.slice(from, to).replaceAll(/\n+/g, ' ').trim()}${to < text.length ? '…' : ''}`,
  );
}

/** The key of the first row that only one of the states has, if the machine's rows begin with their keys. */
function differingKeys(one: string, other: string): readonly string[] {
  const [rows, otherRows] = [new Set(one.split('\n')), new Set(other.split('\n'))];
  const row = [...rows, ...otherRows].find((text) => rows.has(text) !== otherRows.has(text)) ?? 'null';
  const cells = JSON.parse(row) as Json;
  return Array.isArray(cells) && typeof cells[0] === 'string' ? [cells[0]] : [];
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
        const [own, other] = excerptsOf(text, first.text);
        // States are only sampled, so the last command need not be the one after which they differ.
        const subject = { nodes: [first.by], keys: differingKeys(text, first.text), topics: ['snapshot'] };
        if (first.by === id)
          return {
            reason: `${id} has reached a different state than before after the same ${count} commands: it has ${own} where it had ${other}`,
            ...subject,
          };
        return {
          reason: `${id} and ${first.by} have applied the same ${count} commands, and are in different states: ${id} has ${own} where ${first.by} has ${other}`,
          ...subject,
        };
      },
    };
  },
};
