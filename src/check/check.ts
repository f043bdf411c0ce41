/** Checks that operations in memory are linearizable. */

import { checkDefaults } from '../../checkers/linearizability/check-parts.ts';
import { plainVerdict, withShrunkOnDemand, type CheckOptions } from '../../checkers/linearizability/linearizable.ts';
import type { LinearizableVerdict } from '../../checkers/linearizability/verdict.ts';
import { isBundled, originOf, type Model as JsonModel } from '../../checkers/models/model.ts';
import { prepareModel } from '../../checkers/models/own-model.ts';
import { requireObservation } from '../../checkers/observed.ts';
import { attempt } from '../core/errors.ts';
import type { Json } from '../core/json.ts';
import { timesInUnits } from '../history/by-time.ts';
import { epochUnit } from '../history/epoch-unit.ts';
import { jsonFor, jsonToShow, withJsonValues } from './encoding.ts';
import { isModel, signatureProblem } from './model-shape.ts';
import { OwnValues } from './own-values.ts';
import { describeDifference, inOneOrder } from './property-order.ts';
import { historyOfRecords, recordsOfEvents, type HistoryEvent, type OperationRecord } from './records.ts';
import { translatorFor } from './translation.ts';
import type { Model } from './typed-model.ts';
import { checkArguments, checkInput } from '../core/inputs/check.ts';

const unitNs = { ns: 1, us: 1e3, ms: 1e6, s: 1e9 } as const;

/** The options for the HTML page of a checked history. */
export interface PageOptions {
  readonly title?: string;
  /** The unit of `start` and `end`. Default: recognised for times since 1970, otherwise `ns` for bigints, and `ms` for numbers. */
  readonly timeUnit?: keyof typeof unitNs;
}

/** The verdict of `checkOperations` or `checkEvents`. `valid` is true, false or `'unknown'`, so compare it with true. */
export interface CheckResult extends LinearizableVerdict {
  /** The index in the given operations or events of a position in this verdict, such as `failures[0].invocation`, or -1. */
  readonly indexOf: (position: number) => number;
  /** A self-contained HTML page. Unless the check had `linearization: true`, this repeats it to get the order. */
  readonly page: (options?: PageOptions) => Promise<string>;
  /** Writes that page, and creates its folder. */
  readonly writePage: (path: string, options?: PageOptions) => Promise<void>;
}

/**
 * Whether each operation can take effect between its start and its end, in an order that `model` allows. The verdict is
 * `'unknown'` if a budget is used up, or if no operation has a result. Throws a TypeError for a malformed operation or
 * option, or an unsupported value, and whatever the model throws.
 */
export function checkOperations<State, Input = Json, Output = Json>(
  operations: Iterable<OperationRecord<Input, Output>>,
  model: Model<State, Input, Output>,
  options?: CheckOptions,
): CheckResult;
export function checkOperations<State>(
  operations: Iterable<OperationRecord>,
  model: JsonModel<State>,
  options?: CheckOptions,
): CheckResult;
export function checkOperations(
  operations: Iterable<OperationRecord>,
  model: unknown,
  options: CheckOptions = {},
): CheckResult {
  requireModel(model);
  return check('operations', [...operations], model, validOptions('checkOperations', options));
}

/** Like `checkOperations`, for calls and returns without times. */
export function checkEvents<State, Input = Json, Output = Json>(
  events: Iterable<HistoryEvent<Input, Output>>,
  model: Model<State, Input, Output>,
  options?: CheckOptions,
): CheckResult;
export function checkEvents<State>(
  events: Iterable<HistoryEvent>,
  model: JsonModel<State>,
  options?: CheckOptions,
): CheckResult;
export function checkEvents(events: Iterable<HistoryEvent>, model: unknown, options: CheckOptions = {}): CheckResult {
  requireModel(model);
  return check('events', recordsOfEvents(events), model, validOptions('checkEvents', options));
}

const validOptions = (name: 'checkOperations' | 'checkEvents', options: CheckOptions): CheckOptions =>
  checkArguments(name, [null, null, options], { errorClass: TypeError, isStrict: true })[2];

function requireModel(model: unknown): asserts model is JsonModel<unknown> {
  if (!isModel(model))
    throw new TypeError(
      'the second argument must be a model: an object with "init" and "step", such as models.register',
    );
  const problem = signatureProblem(model);
  if (problem !== null) throw new TypeError(problem);
}

function historyFor(
  model: JsonModel<unknown>,
  records: readonly OperationRecord[],
  nameOf: (source: number) => string,
) {
  if (originOf(model) === undefined) {
    const values = new OwnValues(2 * records.length);
    const history = historyOfRecords(records, { kind: 'own', values }, nameOf);
    // The methods of a family compare values as JSON, in which the order of properties does not count.
    if (model.family === undefined || !values.isJson) return { ...history, isJson: values.isJson, keepsOrder: true };
  }
  const translate = isBundled(model) && model.reading !== 'written' ? translatorFor(model) : null;
  const encode = (value: unknown): Json => jsonFor(model.name, value);
  return { ...historyOfRecords(records, { kind: 'json', encode, translate }, nameOf), isJson: true, keepsOrder: false };
}

/** Only the general search takes values that are not JSON. */
function withoutFamily(model: JsonModel<unknown>): JsonModel<unknown> {
  const { family: _family, ...general } = prepareModel(model);
  return general;
}

/**
 * A sentence for a violation that goes away, or moves, if all objects with the same properties have them in one order.
 * `failing` is the source of the completion that has failed.
 */
function noteOnOrder(
  records: readonly OperationRecord[],
  model: JsonModel<unknown>,
  options: CheckOptions,
  failing: number,
  nameOf: (source: number) => string,
): string | null {
  const { records: reordered, differences } = inOneOrder(records);
  const [first] = differences.values();
  if (first === undefined) return null;
  const { columns, sources, isJson } = historyFor(model, reordered, nameOf);
  const brief = { ...options, evidence: false, linearization: false };
  // The model now gets to calls that it has not seen, and an error there must not hide the verdict.
  const again = attempt<LinearizableVerdict | null>(
    () => plainVerdict(columns, isJson ? model : withoutFamily(model), brief),
    null,
  );
  if (again?.failures.some(({ completion }) => sources[completion] === failing) === true) return null;
  const difference = describeDifference(differences.get(failing) ?? first, nameOf);
  const effect = again?.valid === true ? 'with one order the history is linearizable' : 'that may be the cause';
  return `The values ${difference}, and ${effect}. If that order means nothing, let the model compare with isDeepStrictEqual, and not with === or as text`;
}

function check(
  form: 'operations' | 'events',
  records: readonly OperationRecord[],
  model: JsonModel<unknown>,
  options: CheckOptions,
): CheckResult {
  const began = performance.now();
  const indexOfSource = (source: number): number => {
    if (form === 'operations') return source >> 1;
    const { start, end = start } = records[source >> 1] as OperationRecord;
    return Number(source % 2 === 0 ? start : end);
  };
  const nameOf = (source: number): string => `${form}[${indexOfSource(source)}]`;
  const { columns, sources, isJson, keepsOrder } = historyFor(model, records, nameOf);
  const decide = (more: CheckOptions): LinearizableVerdict => {
    const plain = plainVerdict(columns, isJson ? model : withoutFamily(model), { ...options, ...more });
    const findings = plain.findings.map((one) =>
      isJson ? one : { ...one, smallest: withJsonValues(one.smallest ?? null) },
    );
    return requireObservation({ ...plain, findings }, columns, !isBundled(model));
  };
  const found = decide({});
  const failing = keepsOrder ? sources[found.failures[0]?.completion ?? -1] : undefined;
  const timeBudgetMs = Math.max(0, (options.timeBudgetMs ?? checkDefaults.timeBudgetMs) - (performance.now() - began));
  const note =
    failing === undefined ? null : noteOnOrder(records, model, { ...options, timeBudgetMs }, failing, nameOf);
  const withNote = (one: LinearizableVerdict): LinearizableVerdict =>
    note === null || one.valid !== false ? one : { ...one, reason: `${one.reason ?? ''}. ${note}` };
  const verdict = withNote(found);
  const checking = performance.now() - began;
  const indexOf = (position: number): number => {
    const source = sources[position];
    return source === undefined ? -1 : indexOfSource(source);
  };

  const usualUnit = typeof records[0]?.start === 'bigint' ? 'ns' : 'ms';
  const page = async (given: PageOptions = {}): Promise<string> => {
    const { title = `Recorded ${form}`, timeUnit } = checkInput('PageOptions', given, {
      subject: 'the call of page',
    });
    const { renderPage } = await import('./render-page.ts');
    const tickNs =
      timeUnit === undefined
        ? (epochUnit(columns, Number(records[0]?.start))?.ns ?? unitNs[usualUnit])
        : unitNs[timeUnit];
    const isComplete = options.linearization === true || verdict.valid === 'unknown';
    const detailed = isComplete ? verdict : withNote(decide({ linearization: true, evidence: true }));
    return renderPage({
      read: {
        columns: timesInUnits(
          isJson ? columns : { ...columns, values: columns.values.map(jsonToShow) },
          form === 'events' ? NaN : tickNs,
        ),
        source: title,
        form: `${form} in memory; line 1 is ${form}[0]`,
      },
      lines: sources.map((source) => indexOfSource(source) + 1),
      // The second check may have run out of time.
      verdict: detailed.valid === verdict.valid ? detailed : verdict,
      checker: 'linearizable',
      model: verdict.model,
      hasPositions: true,
      command: `${form === 'events' ? 'checkEvents' : 'checkOperations'}(${form}, model)`,
      tookMs: { checking },
    });
  };
  const writePage = async (path: string, pageOptions?: PageOptions): Promise<void> => {
    const { writePageFile } = await import('./page-file.ts');
    await writePageFile(path, await page(pageOptions));
  };
  const failures = verdict.failures.map((failure) => withShrunkOnDemand(failure, isJson ? undefined : withJsonValues));
  return { ...verdict, failures, indexOf, page, writePage };
}
