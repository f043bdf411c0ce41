/**
 * Notices a model that can't read the operations as they were written, and would pass or fail any history. It tries a few operations of each
 * kind in a few states, in both readings and with small changes. It relies on what the model tells apart, and not on
 * which reading passes: a translation drops details, and may hide a violation.
 */

import { equal, isList } from '../../src/core/json.ts';
import { outcomes, type HistoryColumns } from '../../src/history/columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { plainName } from '../../src/history/readers/field-reader.ts';
import type { Reading } from '../../src/history/written.ts';
import { describeCall, impossible, operationReader, type Model, type ModelOperation } from './model.ts';
import { StateComparer } from './state-comparer.ts';

/** For each reading that has a clue: a clause about the model. */
export type Clues = Partial<Record<Reading, string>>;

/** One operation in both readings, and states in which it may have happened. */
interface Sample extends Readonly<Record<Reading, ModelOperation>> {
  readonly states: readonly unknown[];
  /** Those of the states that the earlier operations lead to in each reading. */
  readonly statesIn: Readonly<Record<Reading, readonly unknown[]>>;
}

/** The first rows are all tried, and of the later ones only rare kinds. */
const firstRows = 64;
const rowsPerKind = 4;
const rowsMax = 400;
const recentStates = 3;

const nonsense = 'no-such-word';
const otherOutputs = [true, 'ok', 1, null, nonsense];
const refused = Symbol('the model throws or objects');

export function readingClues(model: Model<unknown>, columns: Readonly<Record<Reading, HistoryColumns>>): Clues {
  const samples = samplesOf(model, columns);
  const clues: Clues = {};
  for (const sample of samples.toReversed()) {
    if (isSame(sample.written, sample.translated)) continue;
    const clue =
      byName(model, sample, columns.written.names) ??
      byMicroOperations(model, sample) ??
      byRefusal(model, sample) ??
      byFields(model, sample) ??
      byArgument(model, sample);
    Object.assign(clues, clue, clue?.translated === undefined ? byFailure(model, sample) : null);
  }
  return Object.keys(clues).length > 0 ? clues : byResults(model, samples);
}

/** The names of operations that take effect in the model whether they return true or false. */
export function namesIgnoringFalse(model: Model<unknown>, columns: HistoryColumns): ReadonlySet<string> {
  const samples = samplesOf(model, { written: columns, translated: columns }).filter(
    ({ written }) => written.output === false,
  );
  const names = new Set(samples.filter((sample) => hasEffect(model, sample)).map(({ written }) => written.f));
  for (const { written, states } of samples) {
    if (notices(model, states, written, { output: true })) names.delete(written.f);
  }
  return names;
}

const hasEffect = (model: Model<unknown>, { written, states }: Sample): boolean =>
  responses(model, states, written).some((response, i) => response !== refused && !isSame(response, states[i]));

function samplesOf(model: Model<unknown>, columns: Readonly<Record<Reading, HistoryColumns>>): readonly Sample[] {
  const walk = (reading: Reading) => {
    const view = operationReader(columns[reading]);
    const statesByKey = new Map<string | null, readonly unknown[]>();
    return (row: number) => {
      // A step that changes its operation must not change the history.
      const operation = structuredClone(view(row));
      const states = statesByKey.get(operation.key) ?? [model.init];
      const next = responses(model, states, operation).findLast(isState);
      if (next !== undefined && !states.includes(next))
        statesByKey.set(operation.key, [...states, next].slice(-recentStates));
      return { operation, states };
    };
  };
  const [walkWritten, walkTranslated] = [walk('written'), walk('translated')];
  return rowsToTry(columns).map((row) => {
    const [written, translated] = [walkWritten(row), walkTranslated(row)];
    const states = [...new Set([model.init, ...written.states, ...translated.states])];
    return {
      written: written.operation,
      translated: translated.operation,
      states,
      statesIn: { written: written.states, translated: translated.states },
    };
  });
}

function rowsToTry({ written, translated }: Readonly<Record<Reading, HistoryColumns>>): readonly number[] {
  const rows: number[] = [];
  const counts = new Map<string, number>();
  for (let row = 0; row < written.count && rows.length < rowsMax; row++) {
    if (written.outcome[row] === outcomes.fail) continue;
    const output = written.values[written.output[row] as number];
    const kind = [written.f[row], translated.f[row], translated.outcome[row], output === false || typeof output].join();
    const count = counts.get(kind) ?? 0;
    counts.set(kind, count + 1);
    if (rows.length < firstRows || count < rowsPerKind) rows.push(row);
  }
  return rows;
}

/** For each state: the next one, `impossible` or `refused`. */
function responses(model: Model<unknown>, states: readonly unknown[], operation: ModelOperation): readonly unknown[] {
  return states.map((state) => {
    try {
      if ((model.objection?.(operation) ?? null) !== null) return refused;
      if (model.matters?.(operation) === false) return state;
      model.partition?.(operation);
      return model.step(state, operation);
    } catch {
      // A model need not expect the wrong reading. The check itself reports what it throws for the right one.
      return refused;
    }
  });
}

const isState = (response: unknown): boolean =>
  response !== impossible && response !== refused && response !== undefined;

const comparer = new StateComparer('properties');
const isSame = (a: unknown, b: unknown): boolean => comparer.equal(a, b);

const isCompound = (value: Json): value is Extract<Json, object> => typeof value === 'object' && value !== null;

/** Whether the model treats the operation differently after this change. */
function notices(
  model: Model<unknown>,
  states: readonly unknown[],
  operation: ModelOperation,
  change: Partial<ModelOperation>,
): boolean {
  const changed = { ...operation, ...change };
  return states.some((state) => {
    const treatsAlike = (a: ModelOperation, b: ModelOperation): boolean =>
      isSame(responses(model, [state], a), responses(model, [state], b));
    // Two new states that can't be inspected always differ, which shows nothing.
    return !treatsAlike(operation, changed) && (treatsAlike(operation, operation) || treatsAlike(changed, changed));
  });
}

/** A model knows a name if it treats it differently from nonsense. */
function byName(
  model: Model<unknown>,
  { written, translated, states }: Sample,
  names: readonly string[],
): Clues | null {
  if (written.f === translated.f) return null;
  const variants = [
    written,
    translated,
    ...otherOutputs.map((output): ModelOperation => ({ ...translated, outcome: 'ok', output })),
  ];
  const tellsApart = (f: string, other: string): boolean =>
    variants.some((operation) => notices(model, states, { ...operation, f }, { f: other }));
  if (!tellsApart(written.f, translated.f)) return null;
  const forWritten = tellsApart(written.f, nonsense) ? { written: `it knows "${written.f}"` } : null;
  const isOtherOperation = names.includes(translated.f) && plainName(translated.f) !== plainName(written.f);
  if (isOtherOperation || !tellsApart(translated.f, nonsense)) return forWritten;
  const forTranslated = { translated: `it knows "${translated.f}", which the history calls "${written.f}"` };
  // Only some calls become `add-and-get` or `get-and-delete`, so a model of the translation knows both names.
  return /-|^request$/.test(translated.f) ? forTranslated : { ...forWritten, ...forTranslated };
}

/** The same for the names within a transaction, where `read` becomes `r`. */
function byMicroOperations(model: Model<unknown>, { written, translated, states }: Sample): Clues | null {
  const namesIn = (value: Json): Json => (isList(value) ? value.filter(isList).map(([f = null]) => f) : []);
  if (!isList(written.input) || equal(namesIn(written.input), namesIn(translated.input))) return null;
  const knows = (original: ModelOperation, names: readonly Json[]): boolean => {
    const garbled = (operation: ModelOperation, place: number): ModelOperation => {
      const inMicro = (micro: Json): Json =>
        isList(micro) && names.includes(micro[0] ?? null) ? micro.toSpliced(place, 1, nonsense) : micro;
      const inValue = (value: Json): Json => (isList(value) ? value.map(inMicro) : value);
      return { ...operation, input: inValue(operation.input), output: inValue(operation.output) };
    };
    // A read of the right value looks like an ignored one.
    return [original, garbled(original, 2)].some((operation) =>
      notices(model, states, operation, garbled(operation, 0)),
    );
  };
  if (knows(written, ['read', 'write'])) return { written: 'it knows "read" or "write" in a transaction' };
  return knows(translated, ['r', 'w']) ? { translated: 'it knows "r" or "w" in a transaction' } : null;
}

function byRefusal(model: Model<unknown>, { written, translated, states }: Sample): Clues | null {
  const refuses = (operation: ModelOperation): boolean =>
    responses(model, states, operation).every((response) => response === refused);
  if (refuses(written) === refuses(translated)) return null;
  // A model may throw for other outcomes in either reading.
  if (refuses(translated))
    return translated.outcome === 'ok' ? { written: `it can't take ${describeCall(translated)}` } : null;
  return { translated: `it can't take ${describeCall(written)}` };
}

/** The fields of an argument or a result that the model asks for; `all` if it lists them, as a comparison does. */
function fieldsRead(
  model: Model<unknown>,
  { written, states }: Sample,
  side: 'input' | 'output',
): readonly string[] | 'all' {
  const value = written[side];
  if (!isCompound(value)) return [];
  const seen = { names: new Set<string>(), isListed: false };
  const watched = new Proxy(value, {
    get(target, name): unknown {
      if (typeof name === 'string') seen.names.add(name);
      return Reflect.get(target, name);
    },
    ownKeys(target) {
      seen.isListed = true;
      return Reflect.ownKeys(target);
    },
  });
  responses(model, states, { ...written, [side]: watched });
  return seen.isListed ? 'all' : [...seen.names];
}

const hasField = (value: Json, name: string): boolean => isCompound(value) && Object.hasOwn(value, name);

/** The model asks for a field that only one reading has, such as `input.Op` or `input[0]`. */
function byFields(model: Model<unknown>, sample: Sample): Clues | null {
  for (const side of ['input', 'output'] as const) {
    const names = fieldsRead(model, sample, side);
    if (names === 'all') continue;
    const onlyIn = (one: Reading, other: Reading): Clues | null => {
      const name = names.find((field) => hasField(sample[one][side], field) && !hasField(sample[other][side], field));
      return name === undefined ? null : { [one]: `it reads the field ${name} of the ${side}` };
    };
    const clue = onlyIn('written', 'translated') ?? onlyIn('translated', 'written');
    if (clue !== null) return clue;
  }
  return null;
}

/** The model uses an argument that the translation drops, as in `get 3`. */
function byArgument(model: Model<unknown>, { written, translated, states }: Sample): Clues | null {
  const isDropped = translated.input === null && !isCompound(written.input) && written.input !== '';
  return isDropped && notices(model, states, written, { input: null })
    ? { written: `it uses the argument of ${describeCall(written)}` }
    : null;
}

/** Where a result reports a failure, a model either looks at the result, or relies on the translated outcome. */
function byFailure(model: Model<unknown>, sample: Sample): Clues | null {
  const { written, translated, states } = sample;
  if (written.outcome === translated.outcome) return null;
  if (isCompound(written.output)) {
    const names = fieldsRead(model, sample, 'output');
    if (names === 'all' || names.some((name) => hasField(written.output, name))) return null;
  } else if (otherOutputs.some((output) => notices(model, states, written, { output })))
    return { written: `it checks the result of ${describeCall(written)}` };
  return hasEffect(model, sample)
    ? { translated: `it does not see that ${describeCall(written)} had no success` }
    : null;
}

/** The weakest clue, for a model that only stores and compares values: results that it explains in just one reading. */
function byResults(model: Model<unknown>, samples: readonly Sample[]): Clues {
  const allows = (states: readonly unknown[], operation: ModelOperation): boolean =>
    responses(model, states, operation).some(isState);
  const explainedOnlyIn = (one: Reading, other: Reading) => (sample: Sample) =>
    sample[one].outcome === 'ok' &&
    allows(sample.statesIn[one], sample[one]) &&
    !allows(sample.statesIn[one], { ...sample[one], output: nonsense }) &&
    !allows(sample.statesIn[other], sample[other]);
  // The sampled states may lack the one in which a cas succeeds. The model then allows it with false.
  const expectsBoolean = ({ written, translated, states }: Sample): boolean =>
    written.output === true &&
    isList(translated.output) &&
    !allows(states, translated) &&
    [true, false].some((output) => allows(states, { ...written, output }));
  const translated = samples.filter(isOnlyUnwrapped).find(explainedOnlyIn('translated', 'written'))?.translated;
  const written = (
    samples.find(explainedOnlyIn('written', 'translated')) ??
    (translated === undefined ? samples.find(expectsBoolean) : undefined)
  )?.written;
  return {
    ...(written !== undefined && { written: `it expects results as in ${describeCall(written)}` }),
    ...(translated !== undefined && { translated: `it expects results as in ${describeCall(translated)}` }),
  };
}

/** If the translation has replaced a plain result, the model may be right to reject that result. */
const isOnlyUnwrapped = ({ written: { input, output }, translated }: Sample): boolean =>
  isCompound(output) || output === '' || (isCompound(input) && (output === null || output === translated.output));
