/** The inputs and outputs that a user's test records: which ones are supported, their copies, and when two are equal. */

/** Deeper values are refused, which also ends a cycle. */
const depthMax = 200;

const advice =
  'record plain data instead: primitives, arrays, plain objects, Map, Set, Date, Buffer, ArrayBuffer or typed arrays';

type Kind = 'Object' | 'Array' | 'Map' | 'Set' | 'Date' | 'ArrayBuffer' | 'typed array';

const refusal = (what: string, problem: string): TypeError => new TypeError(`${what} holds ${problem}; ${advice}`);

/** By name, since a test runner such as Jest has its own copies of the built-in classes. */
const classOf = (value: object): string =>
  (Object.getPrototypeOf(value) as { readonly constructor?: { readonly name: string } } | null)?.constructor?.name ??
  'Object';

function kindOf(value: object, what: string, depth: number): Kind {
  if (depth > depthMax) throw refusal(what, `a cycle, or more than ${depthMax} levels`);
  const name = classOf(value);
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (ArrayBuffer.isView(value) && tag !== 'DataView' && (name === tag || name === 'Buffer')) return 'typed array';
  const kind = (['Object', 'Array', 'Map', 'Set', 'Date', 'ArrayBuffer'] as const).find((known) => known === tag);
  if (kind !== name) throw refusal(what, `an instance of ${name}, which may have hidden fields`);
  const copied = kind === 'Object' ? Object.keys(value).length : Array.isArray(value) ? value.length + 1 : 0;
  if (Reflect.ownKeys(value).length !== copied)
    throw refusal(what, `an instance of ${name} with holes, symbols, or hidden or added properties`);
  return kind;
}

export interface Snapshot<Value> {
  /** Shares nothing with the original. */
  readonly copy: Value;
  /** The same for two values exactly if they are equal. The order of properties does not count; that of a Map or Set does. */
  readonly text: string;
  /** Whether it consists of JSON and bigints alone, and the bigints in it. */
  readonly isJson: boolean;
  readonly bigints: readonly bigint[];
}

/** Throws a TypeError, which begins with `what`, for a value that can't be copied and compared exactly. */
export function snapshot<Value>(original: Value, what: string): Snapshot<Value> {
  let isJson = true;
  const bigints: bigint[] = [];
  const primitiveText = (value: unknown): string => {
    if (typeof value === 'function' || typeof value === 'symbol') throw refusal(what, `a ${typeof value}`);
    if (typeof value === 'string') return JSON.stringify(value);
    if (typeof value === 'bigint') bigints.push(value);
    if (value === undefined || Object.is(value, -0) || (typeof value === 'number' && !Number.isFinite(value)))
      isJson = false;
    return Object.is(value, -0) ? '-0' : `${String(value)}${typeof value === 'bigint' ? 'n' : ''}`;
  };
  const visit = (value: unknown, depth: number): readonly [copy: unknown, text: string] => {
    if (typeof value !== 'object' || value === null) return [value, primitiveText(value)];
    const kind = kindOf(value, what, depth);
    isJson &&= kind === 'Object' || kind === 'Array';
    switch (kind) {
      case 'Object': {
        const fields = Object.entries(value).map(([name, field]) => [name, ...visit(field, depth + 1)] as const);
        const texts = fields.map(([name, , text]) => `${JSON.stringify(name)}:${text}`);
        return [Object.fromEntries(fields.map(([name, copy]) => [name, copy])), `{${texts.sort().join()}}`];
      }
      case 'Array':
      case 'Set':
      case 'Map': {
        const items = Array.from(value as Iterable<unknown>, (item) => visit(item, depth + 1));
        const [copies, text] = [items.map((item) => item[0]), `[${items.map((item) => item[1]).join()}]`];
        if (kind === 'Array') return [copies, text];
        return [kind === 'Set' ? new Set(copies) : new Map(copies as [unknown, unknown][]), `${kind}${text}`];
      }
      case 'Date':
        return [new Date(value as Date), `Date(${(value as Date).toJSON()})`];
      case 'ArrayBuffer':
        return [(value as ArrayBuffer).slice(0), `ArrayBuffer(${Buffer.from(value as ArrayBuffer).toString('hex')})`];
      case 'typed array': {
        // A Buffer's own `slice` does not copy.
        const copy = Uint8Array.prototype.slice.call(value);
        return [
          copy,
          `${classOf(value)}(${Buffer.from(copy.buffer, copy.byteOffset, copy.byteLength).toString('hex')})`,
        ];
      }
    }
  };
  const [copy, text] = visit(original, 0);
  return { copy: copy as Value, text, isJson, bigints };
}
