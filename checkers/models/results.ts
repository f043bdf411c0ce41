/**
 * Translates results into the one form that the bundled models and their methods know. For example, a `cas` that is `ok`
 * with false becomes a failed comparison. A result that stays unclear is left to `Model.doubt`.
 */

import { equal, listOf, type Json } from '../../src/core/json.ts';
import { ABSENT, outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import { MISMATCH, RETURNED_FALSE, type Operation } from '../../src/history/operation.ts';
import { lineConverter, withDeclaredForms } from './conversions.ts';
import { impossible, isBundled, NOBODY, operationReader, originOf, type Model } from './model.ts';
import type { ModelName } from './names.ts';
import {
  counterCalls,
  dequeCalls,
  inspectionCalls,
  isAcknowledgement,
  isMinorDoubt,
  kvCalls,
  lockCalls,
  priorityQueueCalls,
  queueCalls,
  registerCalls,
  setCalls,
  stackCalls,
  type Calls,
} from './vocabulary.ts';

/**
 * What the result of an operation says.
 *
 * - `comparison`: whether a compare-and-set has swapped.
 * - `attempt`: false if the update was refused, as by a full queue.
 * - `removal`: an element, or false instead of null if there was none.
 * - `change`: whether the update has changed the set.
 * - `test`: true or false.
 */
type ResultKind = 'comparison' | 'attempt' | 'removal' | 'change' | 'test';
type KindOf = (f: string) => ResultKind | undefined;

const kindsOf =
  <Call extends string>(calls: Calls<Call>, kinds: Partial<Record<Call, ResultKind>>): KindOf =>
  (f) => {
    const call = calls.of(f);
    if (call !== undefined) return kinds[call];
    return inspectionCalls.of(f) === 'is-empty' ? 'test' : undefined;
  };

const ofRegister = kindsOf(registerCalls, { cas: 'comparison' });
const ofQueue = kindsOf(queueCalls, { enqueue: 'attempt', dequeue: 'removal' });
const ofLock = kindsOf(lockCalls, { release: 'attempt' });

/** By the name of the model. A plain write is no attempt: its false may be the previous value, or say that it had none. */
const kindsByModel: Readonly<Record<ModelName, KindOf | undefined>> = {
  register: ofRegister,
  'cas-register': ofRegister,
  // Its transactions have no result but their reads.
  'multi-register': undefined,
  kv: kindsOf(kvCalls, { cas: 'comparison' }),
  'guarded-register': kindsOf(registerCalls, { write: 'attempt' }),
  'append-list': kindsOf(kvCalls, { append: 'attempt' }),
  counter: kindsOf(counterCalls, {
    add: 'attempt',
    subtract: 'attempt',
    'add-and-get': 'attempt',
    'get-and-add': 'attempt',
  }),
  set: kindsOf(setCalls, { add: 'change', remove: 'change', contains: 'test' }),
  'fifo-queue': ofQueue,
  'unordered-queue': ofQueue,
  stack: kindsOf(stackCalls, { push: 'attempt', pop: 'removal' }),
  deque: kindsOf(dequeCalls, {
    'push-front': 'attempt',
    'push-back': 'attempt',
    'pop-front': 'removal',
    'pop-back': 'removal',
  }),
  'priority-queue': kindsOf(priorityQueueCalls, { insert: 'attempt', 'delete-min': 'removal' }),
  mutex: ofLock,
  'reentrant-mutex': ofLock,
  'fenced-lock': ofLock,
  'leased-lock': ofLock,
  semaphore: ofLock,
};

/** Undefined for a user's model, which gets its results as they were written. */
const resultKinds = (model: Model<unknown>): KindOf | undefined =>
  isBundled(model) ? kindsByModel[originOf(model)?.name as ModelName] : undefined;

/** The successful operations of one name. */
interface Group {
  readonly model: Model<unknown>;
  readonly columns: HistoryColumns;
  readonly f: string;
  readonly rows: readonly number[];
}

/** What to put in place of a result; undefined leaves it as it is. */
type Translation = (input: Json, output: Json) => 'mismatch' | 'refused' | boolean | null | undefined;

/** `given` itself if no argument or result needs a translation. Rows and positions stay the same. */
export function withResultsInterpreted(model: Model<unknown>, given: HistoryColumns): HistoryColumns {
  const columns = withDeclaredForms(model, given);
  const kindOf = resultKinds(model);
  const { names, input, output, values } = columns;
  let editor: ReturnType<typeof editorOf> | undefined;
  for (const [name, f] of names.entries()) {
    const kind = kindOf?.(f);
    if (kind === undefined || !needsTranslation(columns, name, kind)) continue;
    const rows = successesOf(columns, name);
    const translate = translations[kind]({ model, columns, f, rows });
    for (const row of rows) {
      const meaning = translate(values[input[row] as number] as Json, values[output[row] as number] as Json);
      if (meaning !== undefined) (editor ??= editorOf(columns)).set(row, meaning);
    }
  }
  return editor?.columns ?? columns;
}

/** A pass that allocates nothing, since most histories need no more. */
function needsTranslation(
  { count, f, input, output, values }: HistoryColumns,
  name: number,
  kind: ResultKind,
): boolean {
  if (kind === 'attempt' || kind === 'removal') return values.includes(false);
  for (let row = 0; row < count; row++) {
    if (f[row] !== name || output[row] === ABSENT) continue;
    if (kind === 'test' ? isBit(values[output[row] as number]) : output[row] !== input[row]) return true;
  }
  return false;
}

function successesOf({ count, f, outcome }: HistoryColumns, name: number): readonly number[] {
  const rows: number[] = [];
  for (let row = 0; row < count; row++) if (f[row] === name && outcome[row] === outcomes.ok) rows.push(row);
  return rows;
}

function editorOf(given: HistoryColumns) {
  const [outcome, output, values, errors] = [
    given.outcome.slice(),
    given.output.slice(),
    [...given.values],
    new Map(given.errors),
  ];
  const numberOf = (value: boolean): number =>
    values.includes(value) ? values.indexOf(value) : values.push(value) - 1;
  const [yes, no] = [numberOf(true), numberOf(false)];
  return {
    columns: { ...given, outcome, output, values, errors },
    set(row: number, meaning: Exclude<ReturnType<Translation>, undefined>): void {
      if (typeof meaning !== 'string') {
        output[row] = meaning === null ? ABSENT : meaning ? yes : no;
        return;
      }
      const isEvidence = meaning === 'mismatch' && given.failedCas !== 'nothing';
      output[row] = given.input[row] as number;
      outcome[row] = isEvidence ? outcomes.mismatch : outcomes.fail;
      if (!isEvidence) errors.set(row, RETURNED_FALSE);
    },
  };
}

const isBit = (value: Json | undefined): boolean => value === 0 || value === 1;
const bitAsBoolean: Translation = (_input, output) => (isBit(output) ? output === 1 : undefined);
const unchanged: Translation = () => undefined;

const translations: Readonly<Record<ResultKind, (group: Group) => Translation>> = {
  comparison(group) {
    const hasSwapped = group.columns.ignoresUpdateResults === true ? null : swapTest(group);
    return (input, output) => {
      if (output === false) return 'mismatch';
      if (hasSwapped === null || isAcknowledgement(input, output)) return undefined;
      return hasSwapped(output) ? true : 'mismatch';
    };
  },
  attempt: () => (input, output) => (output === false && input !== false ? 'refused' : undefined),
  removal: (group) => (mayHoldFalse(group) ? unchanged : (_input, output) => (output === false ? null : undefined)),
  change({ columns, f, rows }) {
    if (columns.ignoresUpdateResults === true) return () => null;
    const results = rows.map((row) => columns.values[columns.output[row] as number]);
    // If every add returns 0, that is a status code rather than a count.
    const areCounts = results.every(isBit) && (results.includes(1) || setCalls.of(f) === 'remove');
    return areCounts ? bitAsBoolean : unchanged;
  },
  test: () => bitAsBoolean,
};

/**
 * How to tell from a result other than true and false whether a compare-and-set has swapped; null if that is unclear.
 * The results 1 and 0 may count the changed rows, but a register that holds them may also return its value.
 */
function swapTest({ model, columns, rows }: Group): ((output: Json) => boolean) | null {
  const swaps = rows
    .map(operationReader(columns))
    .filter(({ input, output }) => output !== false && !isAcknowledgement(input, output));
  const allReturn = (side: 0 | 1): boolean =>
    swaps.every(({ input, output }) => equal(listOf(input)[side] ?? null, output));
  if (swaps.some(({ output }) => output !== 0) && (allReturn(0) || allReturn(1))) return () => true;
  if (!swaps.every(({ output }) => isBit(output))) return null;
  const mayHold = (value: Json): boolean =>
    [null, ...columns.keys].some((key) => (model.ofKey?.(key) ?? model).init === value) ||
    columns.input.some((number) => columns.values[number] === value || listOf(columns.values[number])[1] === value);
  const mayBeValues = [...new Set(swaps.map(({ output }) => output))].every(mayHold);
  const meanTheSame = swaps.every(({ input, output }) => listOf(input).includes(output) === (output === 1));
  return mayBeValues && !meanTheSame ? null : (output) => output === 1;
}

/** Whether false may be an element: it was inserted, or the container does not start empty. */
function mayHoldFalse({ model, columns: { input, values }, f }: Group): boolean {
  const findsNothing = { f, key: null, input: null, output: null, outcome: 'ok', process: NOBODY } as const;
  if (model.ofKey !== undefined || model.step(model.init, findsNothing) === impossible) return true;
  return input.some((number) => values[number] === false);
}

/**
 * For a history that still grows: translates one completion. A result whose meaning depends on the whole history proves
 * nothing yet.
 */
export function completionInterpreter(model: Model<unknown>): (completion: Operation) => Operation {
  const kindOf = resultKinds(model);
  const inDeclaredForm = lineConverter(model);
  return (given) => {
    const completion = inDeclaredForm(given);
    const { type, f, value } = completion;
    const kind = type === 'ok' && (typeof value === 'boolean' || isBit(value)) ? kindOf?.(f) : undefined;
    if (kind === undefined) return completion;
    if (kind === 'test') return { ...completion, value: Boolean(value) };
    if (kind === 'change') return { ...completion, value: null };
    if (kind === 'comparison' && value === false) return { ...completion, type: 'fail', error: MISMATCH };
    return value === false || (kind === 'comparison' && value !== true) ? { ...completion, type: 'info' } : completion;
  };
}

/** Reports results that were taken for a repetition of the argument, although they may be counts or sums. */
export function echoWarning(model: Model<unknown>, columns: HistoryColumns): string | undefined {
  const { echoingNames = [], names, input, output, values } = columns;
  if (columns.ignoresUpdateResults === true) return undefined;
  for (const f of echoingNames) {
    const kind = resultKinds(model)?.(f);
    const mayBeSum =
      kind !== undefined &&
      originOf(model)?.name === 'counter' &&
      ['add', 'subtract'].includes(counterCalls.of(f) ?? '');
    if (kind !== 'change' && !mayBeSum) continue;
    const rows = successesOf(columns, names.indexOf(f)).filter((row) => output[row] !== ABSENT);
    const isAmbiguous = (row: number): boolean =>
      output[row] === input[row] &&
      (mayBeSum ? output[row] === output[rows[0] as number] : isBit(values[output[row] as number]));
    if (rows.length === 0 || !rows.every(isAmbiguous)) continue;
    const advice = mayBeSum
      ? 'if they are the new value, use add-and-get'
      : 'if they count the changed elements, record true or false';
    return `the results of ${f} were not checked, because each equals its argument: ${advice}`;
  }
  return undefined;
}

/** The first update whose result the model does not understand, for checks that use no model themselves. */
export function unclearUpdate(
  model: Model<unknown>,
  columns: HistoryColumns,
): { readonly row: number; readonly doubt: string } | null {
  const { count, names, f, input, output, outcome } = columns;
  if (columns.ignoresUpdateResults === true) return null;
  const isRead = names.map((name) => registerCalls.of(name) === 'read');
  const operationAt = operationReader(columns);
  for (let row = 0; row < count; row++) {
    if (output[row] === input[row] || outcome[row] !== outcomes.ok || isRead[f[row] as number] === true) continue;
    const operation = operationAt(row);
    const doubt = (model.objection?.(operation) ?? null) === null ? (model.doubt?.(operation) ?? null) : null;
    if (doubt !== null && !isMinorDoubt(columns, operation)) return { row, doubt };
  }
  return null;
}
