/**
 * Splits values that include their key: pairs `[key value]`, as in `jepsen.independent`, or maps `{:key … :value …}`.
 */

import { canonical, isFields, isList, type Fields as JsonFields } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { inputNames, keyNames, outputNames, valueNames } from './canonical-names.ts';
import { Fields, type Field } from './fields.ts';
import { INVOKE, OK } from './event-types.ts';
import { SyntaxProblem } from './problem.ts';

interface Paired {
  readonly process: number;
  readonly type: number;
  readonly value: Json;
  /** Where the value is, for messages. */
  readonly at: number;
  /** Whether completions may omit the key, as they mostly do if values are maps. */
  readonly isBare?: boolean;
}

type Pair = readonly [key: string | undefined, value: Json];

const dataNames = [...valueNames, ...inputNames, ...outputNames];

const noPair = (at: number): SyntaxProblem =>
  new SyntaxProblem(at, 'a pair [key value] as :value, because --key was given');

export class KeyPairs {
  /** Whether the user has said that every value is a pair. */
  readonly areExpected: boolean;
  /** The key of each process's last invocation. */
  readonly #invoked = new Map<number, string | undefined>();
  #hasOwnKeys = false;

  constructor(areExpected: boolean) {
    this.areExpected = areExpected;
  }

  /** Key and value of an event. A completion may have lost its pair: then the key is that of the invocation. */
  split({ process, type, value, at, isBare = false }: Paired): Pair {
    const pair = pairIn(value);
    if (pair === null && (type === INVOKE || (type === OK && value !== null && !isBare))) throw noPair(at);
    if (pair === null) return [this.#invoked.get(process), value];
    if (type === INVOKE) this.#invoked.set(process, pair[0]);
    return pair;
  }

  /** The same for an event in JSON or a table, which may have a field for its key. */
  ofEvent(event: Paired, key: string | undefined): Pair {
    if (this.areExpected && key === undefined) return this.split(event);
    this.#hasOwnKeys ||= this.areExpected;
    return [key, event.value];
  }

  /** A record with a start and an end, with its key in a field of its own. A result need not repeat the key. */
  ofRecord(record: Fields): Fields {
    if (!this.areExpected) return record;
    const data = record.layout.placesOf(dataNames).map((place) => dataIn(record, place));
    if (hasKey(record) || data.some(({ wrapper }) => wrapper !== null && hasKey(wrapper))) {
      this.#hasOwnKeys = true;
      return record;
    }
    // A read that failed has no value at all.
    const first = data.find(({ value }) => value !== null);
    if (first === undefined) return record;
    const [key] = pairIn(first.value) ?? [];
    if (key === undefined) throw noPair(first.at);
    const changes = data.flatMap((one) => {
      const [ownKey, rest = null] = pairIn(one.value) ?? [];
      return ownKey === key ? [one.changedTo(rest)] : [];
    });
    return record.with(...changes, ['key', { value: key, at: first.at }]);
  }

  notes(source: string): readonly string[] {
    return this.#hasOwnKeys
      ? [`${source}: --key has no effect on the operations that have a field for their key.`]
      : [];
  }
}

const hasKey = ({ layout, list }: Fields): boolean =>
  layout.placesOf(keyNames).some((place) => list[place]?.value !== null);

/** The argument or the result in a field of a record, where it may be wrapped: `{"Op": "put", "Value": …}`. */
function dataIn(record: Fields, place: number) {
  const name = record.names[place] as string;
  const { value, at } = record.list[place] as Field;
  const wrapper = isFields(value) && pairIn(value) === null ? Fields.ofObject(value, at) : null;
  const [inner = -1] = wrapper?.layout.placesOf(valueNames) ?? [];
  return {
    wrapper,
    at,
    value: wrapper === null ? value : (wrapper.list[inner]?.value ?? null),
    changedTo(data: Json): readonly [string, Field] {
      const whole = wrapper?.with([wrapper.names[inner] as string, { value: data, at }]).toObject() ?? data;
      return [name, { value: whole, at }];
    },
  };
}

function pairIn(value: Json): Pair | null {
  const pair = isList(value) && value.length === 2 ? value : isKeyed(value) ? [value['key'], value['value']] : null;
  if (pair === null) return null;
  const [key = null, rest = null] = pair;
  return [key === null ? undefined : typeof key === 'string' ? key : canonical(key), rest];
}

/** Whether a value is a map with only `key` and an optional `value`. */
const isKeyed = (value: Json): value is JsonFields =>
  isFields(value) &&
  value['key'] !== undefined &&
  Object.keys(value).every((name) => name === 'key' || name === 'value');

/** Whether each operation of a history that begins with `head` is invoked with such a map. */
export function hasKeyedMaps(head: string): boolean {
  const keyed = head.match(/:value\s+\{\s*(?::value\s(?:[^{}]|\{[^{}]*\})*?)?:key\s/g)?.length ?? 0;
  return keyed > 0 && keyed >= (head.match(/:type\s+:invoke\b/g)?.length ?? 0);
}
