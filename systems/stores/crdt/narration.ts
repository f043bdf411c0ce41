/** Describes a replica's updates and merges, for reports. */

import { fieldsOf } from '../../parts/fields.ts';
import type { Narrated } from '../../parts/narrator.ts';
import type { Json, NodeId } from '../../../src/definitions/protocol.ts';
import type { DataType } from './types/data-type.ts';

/** A copy's state, and the ids of the updates in it, by timestamp. */
interface Copy {
  readonly state: Json;
  readonly seen: Readonly<Record<string, Json>>;
}

/** A copy before and after an update or merge. */
export interface Changed {
  readonly key: string;
  readonly type: DataType;
  readonly before: Copy;
  readonly after: Copy;
}

/** The plain values in a state, by their paths, such as `added.5001`. */
function leavesOf(state: Json, path = ''): readonly (readonly [path: string, value: string])[] {
  if (typeof state !== 'object' || state === null || Array.isArray(state)) return [[path, JSON.stringify(state)]];
  return Object.entries(state).flatMap(([name, held]) => leavesOf(held, path === '' ? name : `${path}.${name}`));
}

const listedMax = 5;

const few = (all: readonly string[]): string =>
  all.length <= listedMax ? all.join(', ') : `${all.slice(-listedMax).join(', ')} and ${all.length - listedMax} more`;

function differences(before: Json, after: Json): readonly string[] {
  const [old, young] = [new Map(leavesOf(before)), new Map(leavesOf(after))];
  return [...new Set([...old.keys(), ...young.keys()])].flatMap((path) => {
    const [was = 'none', is = 'none'] = [old.get(path), young.get(path)];
    return was === is ? [] : [`entry ${path}: ${was} → ${is}`];
  });
}

/** The times of the updates that the copy had not seen before. */
const newIn = ({ before, after }: Changed): readonly string[] =>
  Object.keys(after.seen).filter((at) => after.seen[at] !== before.seen[at]);

function narrated(changed: Changed, what: string): Narrated {
  const { key, type, before, after } = changed;
  const valueOf = ({ state }: Copy): string => JSON.stringify(type.value(state));
  const [was, is] = [valueOf(before), valueOf(after)];
  const inside = differences(before.state, after.state);
  const stored = inside.length === 0 ? 'nothing changes' : few(inside);
  // Tags in a state are the times of updates.
  const tags = (inside.join(' ').match(/\d+/g) ?? []).filter((at) => at in after.seen);
  return {
    about: key,
    text: `${what}; its value ${was === is ? `stays ${is}` : `goes from ${was} to ${is}`}. In its state: ${stored}`,
    values: [was, is],
    refers: [...newIn(changed), ...tags],
    read: { seen: Object.values(after.seen), state: type.value(after.state) },
  };
}

/** An update of a client, with the logical time that it was given. */
export function updates(changed: Changed, f: string, value: Json, at: number): Narrated {
  const { id = at, ...fields } = fieldsOf(value);
  const what = [f, ...Object.entries(fields).map(([name, held]) => `${name} ${JSON.stringify(held)}`)].join(' ');
  return narrated(changed, `makes update ${JSON.stringify(id)} (${what}) at logical time ${at}`);
}

/** Null if the merge changes nothing, as most do. */
export function merges(changed: Changed, from: NodeId, sent: Json): Narrated | null {
  const { before, after } = changed;
  const ids = newIn(changed).map((at) => JSON.stringify(after.seen[at]));
  if (ids.length === 0 && differences(before.state, after.state).length === 0) return null;
  const leaves = leavesOf(sent).map(([path, held]) => `${path}: ${held}`);
  const what = Array.isArray(sent)
    ? `gets the operations of update ${few(sent.map((one: Json) => JSON.stringify(fieldsOf(one)['id'])))} from ${from}`
    : `merges ${leaves.length === 0 ? 'an empty delta' : `{${few(leaves)}}`} from ${from}`;
  const news = ids.length === 0 ? 'having seen all its updates before' : `and now counts update ${few(ids)} as seen`;
  return { ...narrated(changed, `${what}, ${news}`), from };
}
