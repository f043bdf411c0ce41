/** Converts a history to the forms that a bundled model declares, and finds what only the whole history shows not to fit. */

import { placeIn } from '../../src/core/arrays.ts';
import { canonical, formatValue, type Json } from '../../src/core/json.ts';
import { ABSENT, outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { forCheck } from '../../src/history/for-check.ts';
import type { Operation } from '../../src/history/operation.ts';
import { fits, mismatch, type Shape } from '../shapes.ts';
import {
  declarations,
  element,
  elements,
  isSelective,
  lockArgument,
  unused,
  type Declaration,
} from './declarations.ts';
import { unclearLock, withLockNames } from './lock-names.ts';
import { isBundled, operationReader, originOf, type Model } from './model.ts';
import type { ModelName } from './names.ts';
import { lockCalls, readDoubt } from './vocabulary.ts';
import { withoutCaller } from './locks.ts';

/** Undefined for a user's model, which gets its values as they were written. */
const declarationOf = (model: Model<unknown>): Declaration | undefined =>
  isBundled(model) ? declarations[originOf(model)?.name as ModelName] : undefined;

/** `given` itself if nothing has to be converted. Rows and positions stay the same. */
export function withDeclaredForms(model: Model<unknown>, given: HistoryColumns): HistoryColumns {
  const declaration = declarationOf(model);
  if (declaration === undefined) return given;
  const { of } = declaration;
  const columns = forCheck(given, {
    // `kv` is extended by the operations that a history needs.
    knows: (f) => model.family === 'kv' || of(f) !== undefined,
    validates(f, side) {
      const shape = of(f)?.[side];
      return shape !== undefined && shape !== element && isSelective(shape);
    },
  });
  const editor = valueEditor(columns);
  for (const [name, f] of columns.names.entries()) {
    const signature = of(f);
    if (signature === undefined) continue;
    const { argument, result } = signature;
    if (isSelective(argument) && argument !== element) editor.convert(name, 'input', argument, !isSelective(result));
    if (isSelective(result)) editor.convert(name, 'output', result);
    if (result === elements && firstIfNoneFits(columns, name, result) >= 0) {
      const asText = listsAsText(columns, name);
      if (asText !== null) editor.convert(name, 'output', asText);
    }
  }
  return of('acquire')?.argument === lockArgument ? withLockNames(editor.columns()) : editor.columns();
}

/** The same for each line of a history that still grows. A result of the wrong type proves nothing until one has had the right type. */
export function lineConverter(model: Model<unknown>): (line: Operation) => Operation {
  const declaration = declarationOf(model);
  const hasFitted = new Set<string>();
  return (line) => {
    const { type, f } = line;
    const signature = (type === 'invoke' || type === 'ok') && line.value !== null ? declaration?.of(f) : undefined;
    if (signature === undefined) return line;
    const value = (type === 'ok' ? signature.result : signature.argument).read(line.value);
    const isChecked = type === 'ok' && signature.checksResult === true;
    if (value === undefined) return isChecked && !hasFitted.has(f) ? { ...line, type: 'info' } : line;
    if (isChecked) hasFitted.add(f);
    return value === line.value ? line : { ...line, value };
  };
}

/** Copies the columns at the first change. */
function valueEditor(given: HistoryColumns) {
  const { count, f } = given;
  let copy: { input: Int32Array; output: Int32Array; values: Json[] } | undefined;
  let numbers: Map<string, number> | undefined;
  return {
    columns: (): HistoryColumns => (copy === undefined ? given : { ...given, ...copy }),
    /** With `withEcho`, a result that repeats the argument still does so afterwards. */
    convert(name: number, side: 'input' | 'output', shape: Pick<Shape, 'read'>, withEcho = false): void {
      const [column, { values }] = [given[side], given];
      for (let row = 0; row < count; row++) {
        if (f[row] !== name) continue;
        const value = values[column[row] as number] ?? null;
        const read = shape.read(value);
        if (read === value || read === undefined) continue;
        copy ??= { input: given.input.slice(), output: given.output.slice(), values: [...values] };
        numbers ??= new Map(values.map((one, number) => [canonical(one), number]));
        copy[side][row] = placeIn(numbers, copy.values, canonical(read), read);
        if (withEcho && given.output[row] === column[row]) copy.output[row] = copy.input[row] as number;
      }
    },
  };
}

/** The first row of that operation with a result, if none of them has this shape; otherwise -1. Null shows no shape. */
function firstIfNoneFits({ count, f, output, outcome, values }: HistoryColumns, name: number, shape: Shape): number {
  let first = -1;
  for (let row = 0; row < count; row++) {
    if (f[row] !== name || outcome[row] !== outcomes.ok || output[row] === ABSENT) continue;
    if (fits(shape, values[output[row] as number] as Json)) return -1;
    if (first < 0) first = row;
  }
  return first;
}

const separator = /[\s,;|]+/;

/** Reads lists such as `1 2`. Null unless each word of each read names exactly one element that was added. */
function listsAsText({ f, input, output, values }: HistoryColumns, read: number): Pick<Shape, 'read'> | null {
  const textOf = (value: Json): string => (typeof value === 'string' ? value : canonical(value));
  const valuesOf = (numbers: Int32Array): readonly Json[] =>
    [...new Set(numbers)].filter((number) => number !== ABSENT).map((number) => values[number] as Json);
  const added = valuesOf(input.filter((_, row) => f[row] !== read));
  const byText = new Map(added.map((value) => [textOf(value), value]));
  if (byText.size < added.length || added.some((value) => value === '' || separator.test(textOf(value)))) return null;
  const wordsOf = (value: Json): readonly string[] =>
    textOf(value)
      .replace(/^\[(.*)\]$/, '$1')
      .split(separator)
      .filter((word) => word !== '');
  const reads = valuesOf(output.filter((_, row) => f[row] === read)).map(wordsOf);
  // Single words may as well be sizes, or last elements.
  if (!reads.some(({ length }) => length > 1) || !reads.flat().every((word) => byText.has(word))) return null;
  return { read: (value) => (value === null ? null : wordsOf(value).map((word) => byText.get(word) ?? null)) };
}

/** Why the model can't judge a converted history, although it has no objection to any operation alone. */
export function misfitOf(
  model: Model<unknown>,
  columns: HistoryColumns,
): { readonly row: number; readonly position: number; readonly why: string } | null {
  const declaration = declarationOf(model);
  for (const [name, f] of columns.names.entries()) {
    const signature = declaration?.of(f);
    const row = signature?.checksResult === true ? firstIfNoneFits(columns, name, signature.result) : -1;
    if (signature === undefined || row < 0) continue;
    const why = mismatch(f, 'returns', signature.result, columns.values[columns.output[row] as number] as Json);
    return { row, position: columns.completed[row] as number, why };
  }
  // The holders of a leased lock may overlap.
  const isExclusive = declaration?.of('acquire')?.argument === lockArgument && originOf(model)?.name !== 'leased-lock';
  const unclear = isExclusive ? unclearLock(columns, originOf(model)?.name === 'reentrant-mutex') : null;
  return unclear && { ...unclear, position: columns.invoked[unclear.row] as number };
}

/** Describes the first argument of a successful call that the model does not read, although it may change the call's meaning. */
export function ignoredArgument(model: Model<unknown>, columns: HistoryColumns): string | undefined {
  const declaration = declarationOf(model);
  if (declaration === undefined || columns.isFromElsewhere === false) return undefined;
  const { count, names, f, input, outcome, invoked } = columns;
  // The extensions of `kv` delete and look up keys too.
  const takesNothing = names.map(
    (name) =>
      declaration.of(name)?.argument === unused || (declaration === declarations.kv && /^contains$|delete/.test(name)),
  );
  const hasTokens = declaration === declarations['fenced-lock'];
  const operationAt = operationReader(columns);
  const tokens = new Set<Json>();
  for (let row = 0; row < count; row++) {
    if (outcome[row] !== outcomes.ok) continue;
    const call = hasTokens ? lockCalls.of(names[f[row] as number] ?? '') : undefined;
    if (call === 'acquire') tokens.add(withoutCaller(operationAt(row).output));
    if (input[row] === ABSENT || (takesNothing[f[row] as number] !== true && call !== 'release')) continue;
    const operation = operationAt(row);
    // Some recorders write 0 or "" for no argument.
    if (!operation.input) continue;
    const isIgnored =
      call === 'release'
        ? ['number', 'bigint'].includes(typeof operation.input) && !tokens.has(operation.input)
        : readDoubt(operation) !== null;
    if (isIgnored)
      return `the model ignores the argument ${formatValue(operation.input)} of ${operation.f} (operation ${invoked[row] as number})`;
  }
  return undefined;
}
