/**
 * Checks what users' code hands to Clew against the schemas of the public types. Clew loads TypeScript without checking
 * it, so the types alone protect nobody.
 *
 * A check returns the value to use from then on. That is the value itself, or a copy in which each callback checks its
 * result, digits have become a number, and a null for an absent field is gone. The user's object is never changed.
 */

import { nearestName } from '../errors.ts';
import { onceEach } from '../memoize.ts';
import { describeSchema, describeValue } from './describe.ts';
import { checkNames } from './names.ts';
import { call, Place, type InputOptions, type Severity } from './place.ts';
import { rules as allRules, type Rules } from './rules.ts';
import { alternativesOf, isRequired, type Alternative, type Callback, type Fields, type Schema } from './schema.ts';
import { objects, signatures, type TypeName } from './schemas.ts';
import { ignoreRejection, isPlain, isPromiseLike, nonDataIn, tagOf } from './values.ts';

type AnyFunction = (...args: never[]) => unknown;
type AnyObject = Readonly<Record<string, unknown>>;

/** Throws an InputError for a mistake that could change a verdict, and warns once of any other. */
export const checkInput = <Value>(type: TypeName, value: Value, options: InputOptions): Value =>
  check({ type }, value, new Place(options)) as Value;

/** The same for options that have no type of their own, only `defaults`. */
export function checkLike<Value extends object>(defaults: object, value: Value, options: InputOptions): Value {
  const schemaOf = (example: unknown): Schema =>
    typeof example === 'object'
      ? 'json'
      : [typeof example === 'number' ? 'number' : typeof example === 'boolean' ? 'boolean' : 'string', 'undefined'];
  const fields = Object.fromEntries(Object.entries(defaults).map(([name, example]) => [name, schemaOf(example)]));
  const place = new Place(options);
  return checkObject(fields, {}, check({ record: 'any' }, value, place) as AnyObject, place) as Value;
}

/** The same for one result of a callback that `Rules.unwrapped` lists. */
export function checkResult(type: TypeName, field: string, result: unknown, options: InputOptions): void {
  const schema = objects[type][field] ?? 'any';
  const place = new Place(options).at(field, severityOf(allRules[type] ?? {}, field, schema));
  resultOf(alternativesOf(schema).find(isCallback) ?? anyResult, result, place.at(call));
}

/** The exported function `name`, which checks its arguments and then calls `implementation`. */
export function checking<Exported extends AnyFunction>(
  name: keyof typeof signatures,
  implementation: Exported,
): Exported {
  const checked = function (this: unknown, ...args: unknown[]): unknown {
    return Reflect.apply(implementation, this, checkArguments(name, args));
  };
  const rejecting = (...args: unknown[]): Promise<unknown> => new Promise((resolve) => resolve(checked(...args)));
  return like(implementation, signatures[name].isAsync === true ? rejecting : checked);
}

/** Checks the arguments of the exported function `name`. */
export function checkArguments<const Args extends readonly unknown[]>(
  name: keyof typeof signatures,
  args: Args,
  options?: Partial<InputOptions>,
): Args {
  const root = new Place({ subject: `the call of ${name}`, ...options });
  return signatures[name].parameters.map(([parameter, schema], i) =>
    // The fields of an object are clear without the name of its parameter.
    check(
      schema,
      args[i],
      isRecord(args[i]) && alternativeFor(schema, args[i]) !== undefined ? root : root.at(parameter),
    ),
  ) as unknown as Args;
}

const isCallback = (one: Alternative): one is Callback => typeof one === 'object' && 'returns' in one;

const isRecord = (value: unknown): value is AnyObject =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  !isPromiseLike(value) &&
  (isPlain(value) || !/^(?:Map|Set|Error|RegExp|Response|Date)$/.test(tagOf(value)));

/** Looks only at the outermost level of the value. */
function isKind(one: Alternative, value: unknown): boolean {
  if (typeof one === 'object') {
    if ('oneOf' in one) return one.oneOf.includes(value as string);
    if ('list' in one) return Array.isArray(value);
    return 'returns' in one ? typeof value === 'function' : isRecord(value);
  }
  if (one === typeof value)
    return value !== null && !Number.isNaN(value) && !(one === 'object' && isPromiseLike(value));
  if (one === 'regexp' || one === 'map') return tagOf(value).toLowerCase() === one;
  return (
    one === 'any' ||
    one === 'json' ||
    (one === 'null' && value === null) ||
    (one === 'class' && typeof value === 'function')
  );
}

/** Of two object types, it takes the one that has more of the value's fields. */
function alternativeFor(schema: Schema, value: unknown): Alternative | undefined {
  if (!Array.isArray(schema)) return isKind(schema as Alternative, value) ? (schema as Alternative) : undefined;
  let best: Alternative | undefined;
  for (const one of alternativesOf(schema))
    if (isKind(one, value) && (best === undefined || sharedFields(one, value) > sharedFields(best, value))) best = one;
  return best;
}

const sharedFields = (one: Alternative, value: unknown): number =>
  typeof one === 'object' && 'type' in one
    ? Object.entries(objects[one.type as TypeName]).filter(
        ([name, schema]) => isRequired(schema) && name in (value as object),
      ).length
    : 0;

const fits = (schema: Schema, value: unknown): boolean => alternativeFor(schema, value) !== undefined;

function check(schema: Schema, value: unknown, place: Place, wraps = true): unknown {
  const one = alternativeFor(schema, value);
  if (one === undefined) return mismatch(alternativesOf(schema), value, place);
  if (one === 'number') place.doubtUnit(value as number);
  if (one === 'json') {
    const found = nonDataIn(value, true);
    if (found !== null) place.refuse(`${place.clause} ${found}`);
  }
  if (typeof one === 'string' || 'oneOf' in one) return value;
  if ('list' in one) return checkList(one.list, value as readonly unknown[], place);
  if ('record' in one) return checkRecord(one.record, value as AnyObject, place);
  if ('type' in one)
    return checkObject(objects[one.type as TypeName], allRules[one.type as TypeName] ?? {}, value as AnyObject, place);
  if (one.awaited !== true && tagOf(value) === 'AsyncFunction') place.refuse(`${place.clause} async, ${notAwaited}`);
  return wraps ? wrap(one, value as AnyFunction, place) : value;
}

const notAwaited = 'but Clew does not wait for it: make it synchronous';

/** The match of a regular expression is a list too. */
const mayDescribeViolation = (value: unknown): boolean =>
  typeof value === 'object'
    ? value !== null && !('input' in value && 'index' in value)
    : typeof value === 'string' && value !== '';

/** Converts the value where that is unambiguous, and otherwise reports it. */
function mismatch(expected: readonly Alternative[], value: unknown, place: Place): unknown {
  const { isResult, severity } = place;
  if (value === null && expected.includes('undefined')) return undefined;
  if (expected.includes('number') && typeof value === 'string' && /^-?\d{1,15}(?:\.\d+)?$/.test(value))
    return check('number', Number(value), place);
  const wanted = describeSchema(isResult ? expected : expected.filter((one) => one !== 'undefined'));
  const problem = `${place.clause} ${describeValue(value)}, and has to ${isResult ? 'return' : 'be'} ${wanted}`;
  if (value === undefined && expected.includes('null')) {
    if (isResult) place.warn(`${problem}: it counts as null`);
    return null;
  }
  if (isPromiseLike(value)) ignoreRejection(value);
  const isFlag =
    expected.includes('boolean') &&
    !expected.includes('string') &&
    typeof value !== 'function' &&
    !isPromiseLike(value);
  const isNumberForText = expected.includes('string') && typeof value === 'number' && !isResult;
  const isClear = severity === 'usual' || (severity === 'predicate' && !mayDescribeViolation(value));
  if (isFlag && isClear) place.warn(`${problem}: it counts as ${Boolean(value)}`);
  else if (severity === 'usual' && isNumberForText) place.warn(problem);
  else {
    const names = expected.flatMap((one) => (typeof one === 'object' && 'oneOf' in one ? one.oneOf.map(String) : []));
    const nearest = typeof value === 'string' ? nearestName(value, names) : undefined;
    place.refuse(nearest === undefined ? problem : `${problem}; did you mean "${nearest}"?`);
  }
  return value;
}

function checkList(schema: Schema, list: readonly unknown[], place: Place): readonly unknown[] {
  const checked = list.map((item, i) => check(schema, item, place.at(i)));
  return checked.every((item, i) => Object.is(item, list[i])) ? list : checked;
}

function checkRecord(schema: Schema, record: AnyObject, place: Place): AnyObject {
  const entries = Object.entries(record).map(
    ([name, value]) => [name, value === undefined ? value : check(schema, value, place.at(name))] as const,
  );
  return entries.every(([name, value]) => Object.is(value, record[name]))
    ? record
    : { ...record, ...Object.fromEntries(entries) };
}

const lists = (names: readonly string[] | string | undefined, name: string): boolean =>
  names === 'all' || (Array.isArray(names) && names.includes(name));

function severityOf({ strict, lenient, predicates }: Rules, name: string, schema: Schema): Severity {
  if (lists(predicates, name)) return 'predicate';
  if (strict !== 'all' && lists(strict, name)) return 'strict';
  if (lists(lenient, name) || (lenient === 'optional' && !isRequired(schema))) return 'lenient';
  return strict === 'all' ? 'strict' : 'usual';
}

const mayLack = (rules: Rules, name: string, { options }: Place): boolean =>
  lists(rules.mayLack, name) || (options.isExport !== true && lists(rules.argumentMayLack, name));

const fieldsOf = onceEach((fields: Fields) =>
  Object.entries(fields).map(([name, schema]) => ({ name, schema, isNeeded: isRequired(schema) })),
);

function checkObject(fields: Fields, rules: Rules, object: AnyObject, place: Place): AnyObject {
  const refusals = checkNames(object, fields, rules, place, fits);
  const problem = rules.problem?.(object) ?? null;
  if (problem !== null) place.refuse(`${place.clause} ${problem}`);
  let changes: Map<string, unknown> | null = null;
  for (const { name, schema, isNeeded } of fieldsOf(fields)) {
    const value = object[name];
    const isAbsent = value === undefined || (value === null && !fits(schema, null));
    if (isAbsent && isNeeded && !mayLack(rules, name, place)) {
      const here = place.at(name, severityOf(rules, name, schema));
      here.refuse(`"${here.path}" is missing, and has to be ${describeSchema(schema)}`);
    } else if (isAbsent) {
      // A spread would let it replace the default.
      if (rules.unknownNames !== 'own' && Object.hasOwn(object, name) && schema !== 'any')
        (changes ??= new Map()).set(name, undefined);
    } else {
      const here = place.at(name, severityOf(rules, name, schema));
      const checked = check(schema, value, here, !lists(rules.unwrapped, name));
      const limit = rules.limits?.[name];
      if (limit?.[1](checked) === false)
        here.refuse(`${here.clause} ${describeValue(value)}, and has to be ${limit[0]}`);
      if (!Object.is(checked, value)) (changes ??= new Map()).set(name, checked);
    }
  }
  for (const refuse of refusals) refuse();
  if (changes === null) return object;
  // All methods have to see one `this`, also those whose results don't matter.
  for (const name in fields)
    if (alternativeFor(fields[name] as Schema, object[name]) === 'function' && !lists(rules.unwrapped, name))
      changes.set(name, wrap(anyResult, object[name] as AnyFunction, place.at(name)));
  return copyOf(object, fields, changes);
}

/** The user's object for each copy. Methods get it as `this`, since it may have private fields and changing state. */
const originals = new WeakMap<object, object>();

/** A change to undefined removes the field. */
function copyOf(object: AnyObject, fields: Fields, changes: ReadonlyMap<string, unknown>): AnyObject {
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(object);
  for (const name in fields) {
    const value = changes.has(name) ? changes.get(name) : object[name];
    if (value !== undefined) descriptors[name] = { value, enumerable: true, writable: true, configurable: true };
    else if (changes.has(name)) Reflect.deleteProperty(descriptors, name);
  }
  const copy = Object.create(Reflect.getPrototypeOf(object), descriptors) as AnyObject;
  originals.set(copy, object);
  return copy;
}

const anyResult: Callback = { returns: 'any', awaited: true };

/** A function that an input has twice stays one function: invariants share their `changes` in this way. */
const wrappers = new WeakMap<InputOptions, WeakMap<AnyFunction, Map<Callback, AnyFunction>>>();

function wrap(callback: Callback, original: AnyFunction, place: Place): AnyFunction {
  const ofInput = wrappers.getOrInsertComputed(place.options, () => new WeakMap());
  return ofInput
    .getOrInsertComputed(original, () => new Map())
    .getOrInsertComputed(callback, () => {
      const { settingsAt, returns } = callback;
      const { watchSettings, watchCallback } = place.options;
      const onCall = watchCallback?.(place.path);
      const result = place.at(call, place.severity === 'strict' ? 'usual' : place.severity);
      const [takesNull, takesText, takesFlag] = [null, '', true].map((value) => fits(returns, value));
      return like(original, function (this: object, ...args: unknown[]) {
        onCall?.();
        if (settingsAt !== undefined && watchSettings !== undefined && isRecord(args[settingsAt]))
          args[settingsAt] = watchSettings(args[settingsAt]);
        const value: unknown = Reflect.apply(original, originals.get(this) ?? this, args);
        // Invariants and models are called millions of times.
        const isFine =
          value === null ? takesNull : typeof value === 'string' ? takesText : typeof value === 'boolean' && takesFlag;
        return isFine === true ? value : resultOf(callback, value, result);
      });
    });
}

function resultOf({ returns, awaited }: Callback, value: unknown, place: Place): unknown {
  if (!isPromiseLike(value)) return check(returns, value, place);
  if (awaited === true)
    return returns === 'any' ? value : Promise.resolve(value).then((result) => check(returns, result, place));
  ignoreRejection(value);
  place.refuse(`${place.clause} a promise, ${notAwaited}`);
  return value;
}

/** Gives `wrapper` the name, the length and the marks of `original`. */
const like = <Original extends AnyFunction>(original: Original, wrapper: AnyFunction): Original =>
  Object.defineProperties(Object.assign(wrapper, original), {
    name: { value: original.name },
    length: { value: original.length },
  });
