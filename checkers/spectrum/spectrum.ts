/**
 * Finds the consistency models that a history satisfies, with evidence against the others. A model is not checked if
 * another model's result already implies its own.
 */

import { ofRun, type HistoryColumns } from '../../src/history/columns.ts';
import { isFields, isList } from '../../src/core/json.ts';
import { count, number } from '../../src/history/format.ts';
import type { Json } from '../../src/history/operation.ts';
import { notUnderstood } from '../../src/history/readers/unread.ts';
import { defaultBytesMax, type Budget } from '../budget.ts';
import { accessCalls, accessesOf, type Accesses } from '../dependencies/accesses.ts';
import { causality, clockBytesMax } from '../dependencies/causality.ts';
import { checkCC } from '../causal/cc.ts';
import { checkCCv } from '../causal/ccv.ts';
import { checkCM } from '../causal/cm.ts';
import { conflicts } from '../causal/conflicts.ts';
import { describeKey } from '../dependencies/describe.ts';
import type { ModelVerdict } from '../dependencies/patterns.ts';
import type { Relations } from '../dependencies/relations.ts';
import { checkPRAM } from '../causal/pram.ts';
import { withoutIdleWrites } from '../dependencies/idle-writes.ts';
import { relate } from '../dependencies/relate.ts';
import { checkQueues, isOfQueues } from '../sequential/queues.ts';
import { checkSequential, searchSequential } from '../sequential/sequential.ts';
import { collectionChecks, collectionModels } from '../sessions/collections/check.ts';
import { collectionTypeOf } from '../sessions/collections/history.ts';
import { checkSessions, type SessionVerdict } from '../sessions/sessions.ts';
import { isOfCounters, withSums } from '../sequential/counters.ts';
import { decideExhaustively } from '../sources/exhaustive.ts';
import { isOfSets } from '../sources/sets.ts';
import { counter } from '../models/counter.ts';
import { counterSearch, isGuarantee, questionOf, registerSearch, setSearch, type Search } from './searches.ts';
import { asStatements } from './statements.ts';
import { convergence, type ConvergenceVerdict } from '../eventual/convergence.ts';
import { strongEventual, reportedState, type StrongEventualVerdict } from '../eventual/strong-eventual.ts';
import { explain, type ViolationExplanation, type ExplainOptions } from '../explanation/explain.ts';
import type { Finding } from '../finding.ts';
import { checkLinearizable } from '../linearizability/linearizable.ts';
import type { LinearizableVerdict } from '../linearizability/verdict.ts';
import { appendList } from '../models/append-list.ts';
import { forCheck } from '../../src/history/for-check.ts';
import { withDeclaredForms } from '../models/conversions.ts';
import { withEmptied } from '../models/emptied.ts';
import { initFor, initOfKey, isEmptyInit, startingFrom, type Init } from '../models/init.ts';
import { kv } from '../models/kv.ts';
import { isBundled, originOf, type Model } from '../models/model.ts';
import { prepareModel } from '../models/own-model.ts';
import { openRegisters } from '../models/multi-register.ts';
import { fifoQueue } from '../models/queue-and-stack.ts';
import { elementsOf, type Sequence } from '../models/sequence.ts';
import { set } from '../models/set.ts';
import { transactionModels } from '../transactions/anomalies.ts';
import {
  isIsolationLevel,
  registerLevels,
  type AnomalyFound,
  type ReadAnomaly,
  type RegisterLevel,
} from '../transactions/levels.ts';
import { explainAssumption, explainBreach } from '../transactions/list-explanations.ts';
import { listGraph, type ListGraph } from '../transactions/list-graph.ts';
import { allows, listLevels } from '../transactions/list-levels.ts';
import { isTransaction } from '../models/micro-operations.ts';
import { explainNoOrder, failAlone } from '../transactions/register-explanations.ts';
import { describeAssumptions, namedVersions, type Assumptions } from '../transactions/assumptions.ts';
import { versionsOf } from '../transactions/versions.ts';
import { namedAppends, wrongAssumption } from '../transactions/list-assumptions.ts';
import { decideLevels, type RegisterHistory } from '../transactions/register-levels.ts';
import { excerptAround } from '../transactions/sources/excerpt.ts';
import { rowHistory } from '../transactions/sources/row-history.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { unpacked } from '../../src/history/packed-transactions.ts';
import { unpackedFor } from './packed.ts';
import { isMisread, transactionAnalysis, type TransactionAnalysis } from '../transactions/transactions.ts';
import { watchLists } from '../transactions/watch-lists.ts';
import {
  runChecker,
  mergeValid,
  readsAny,
  type Checker,
  type DescribedChecker,
  type Valid,
  type Verdict,
} from '../verdict.ts';
import { boundedLevels, type BoundedLevel } from './bounded-levels.ts';
import { mergedResults, type MergedResult } from './merged-levels.ts';
import { mergingLevels } from '../transactions/merged-lists.ts';
import { confirmation } from './confirm.ts';
import { byReduction } from './reductions.ts';
import { findingsOf, leadingWithReason } from './findings.ts';
import { checkReadAfterWrite, type ReadAfterWriteVerdict } from './read-after-write.ts';
import { describeOverBudget, verdictsBySources } from './place-by-sources.ts';
import {
  anyOrderModels,
  implied,
  lattice,
  levelsOnRequest,
  modelFor,
  type SpectrumEntry,
  type SpectrumModel,
  describeStrongest,
  titleOf,
  transactionLattice,
} from './lattice.ts';
import { listColumnsOf } from '../../src/history/list-builder.ts';
import { areOnLists } from '../../src/history/list-columns.ts';
import { requireObservation } from '../observed.ts';
import { unclearUpdate, withResultsInterpreted } from '../models/results.ts';
import { objectionTo, objectionToWhole } from '../linearizability/part.ts';
import { sharedColumnsWithLists, type AnyHistory } from '../../src/history/compact-history.ts';

/** Whether a history satisfies one consistency model. */
export interface SpectrumResult {
  readonly model: SpectrumModel;
  /** Its display name, and what it guarantees. */
  readonly title: string;
  readonly promise: string;
  readonly valid: Valid;
  /** Why, in one sentence, unless it holds. */
  readonly reason?: string;
  /** For transactions: the reason without the name of the violated level, if it begins with that. */
  readonly anomaly?: string;
  /** Set if the model was not checked, because its result follows from the result of the model named here. */
  readonly follows?: SpectrumModel;
  /** The title of that model, if it was not requested. */
  readonly followsTitle?: string;
  /** The first causes of a violation of a causal or weaker model. */
  readonly explanations?: readonly ViolationExplanation[];
  /** What the checker found, for linearizability, read-after-write, convergence and strong eventual consistency. */
  readonly evidence?: LinearizableVerdict | ReadAfterWriteVerdict | ConvergenceVerdict | StrongEventualVerdict;
}

/** The result for each consistency model, and the strongest models that hold. */
export interface SpectrumVerdict extends Verdict {
  /** Whether the operations are transactions or single reads and writes. This selects the lattice. */
  readonly of: 'operations' | 'transactions';
  /** Strongest first. */
  readonly models: readonly SpectrumResult[];
  /** The models that hold and are not implied by another that holds. */
  readonly strongest: readonly SpectrumModel[];
  /** The model that the system guarantees, on which `valid` is based; null if the history was only classified. */
  readonly promised: SpectrumModel | null;
  /** If the system guarantees several models: all of them. `promised` is then the first with the worst result. */
  readonly allPromised?: readonly SpectrumModel[];
  /** The simplest evidence against each violated model, the easiest to understand first. Those about the operation in `reason` precede the others. */
  readonly findings: readonly Finding[];
  /** For transactions: the anomalies found, under their names from the literature. */
  readonly anomalies?: readonly AnomalyFound[];
  /** What the history can't show, in a sentence: for example, keys that were never read. */
  readonly unseen?: string;
  /** The assumptions that were used, a sentence each. A level that holds does not depend on them. */
  readonly assumed?: readonly string[];
}

/** The options of `checkSpectrum`, such as its budgets and the models to check. */
export interface SpectrumOptions {
  /** The initial value of every key; null means absent. An object gives each key its own value. */
  readonly init?: Json;
  /** The data type, for linearizability. Default: a key-value store, or registers for transactions. */
  readonly model?: Model<unknown>;
  /** The history with the node that served each operation, which the convergence check needs. */
  readonly history?: AnyHistory;
  /** Nodes that still differ after this many seconds without updates and repairs have not converged. Default: 30. */
  readonly settlesWithinS?: number;
  /** The cluster has one node, so convergence needs no second one. */
  readonly isSingleNode?: boolean;
  /** Nodes that need not converge. */
  readonly stoppedNodes?: readonly string[];
  readonly timeBudgetMs?: number;
  readonly memoryBudgetBytes?: number;
  /** A monotonic clock, in milliseconds. */
  readonly now?: () => number;
  /** Whether failures are explained; true by default. */
  readonly explains?: boolean;
  /**
   * Checks only these models, and those needed to decide them. Default: all, with strong eventual consistency only if
   * reads say which updates the node had seen.
   */
  readonly only?: readonly SpectrumModel[];
  /** A model to add to the default, which omits read-after-write and some rarely used isolation levels. */
  readonly also?: SpectrumModel | null;
  /** Further models to add to the default. The checker `consistency` demands that they hold. */
  readonly alsoPromised?: readonly SpectrumModel[];
  /** Anomalies to tolerate in transactions on lists. */
  readonly allowed?: readonly ReadAnomaly[];
  /**
   * For transactions: what is known about the order of a key's versions. An assumption can make a level fail, and the
   * reason then says so; it never makes one pass. The causal levels and read committed of registers ignore assumptions.
   */
  readonly assumptions?: Assumptions;
}

/** The models of a history, strongest first. */
export function latticeOf(columns: HistoryColumns): {
  readonly of: SpectrumVerdict['of'];
  readonly entries: readonly SpectrumEntry[];
} {
  if (!columns.names.some(isTransaction)) return { of: 'operations', entries: lattice };
  return { of: 'transactions', entries: transactionLattice };
}

const isOfLists = ({ lists, values }: HistoryColumns): boolean => lists !== undefined || areOnLists(values);

/** The models to check if the caller requested none. */
function defaultModels(
  columns: HistoryColumns,
  { also, alsoPromised = [] }: SpectrumOptions,
): readonly SpectrumModel[] {
  const { values } = columns;
  const { of, entries } = latticeOf(columns);
  const onRequest = [
    'read-after-write',
    'monotonic-atomic-view',
    ...anyOrderModels,
    ...(of === 'transactions' && !isOfLists(columns) ? levelsOnRequest : []),
  ];
  const models = entries.map(({ model }) => model).filter((model) => !onRequest.includes(model));
  if (also !== undefined && also !== null) models.push(also, ...alsoPromised);
  return values.some((value) => reportedState(value) !== null)
    ? models
    : models.filter((model) => model !== 'strong-eventual');
}

/** `isBrief` limits the searches for the models in `only` too, as if nobody had named them. */
type PlaceOptions = SpectrumOptions & { readonly isBrief?: boolean };

/** The options, with `init` resolved against the history. */
type Resolved = Omit<PlaceOptions, 'init'> & { readonly init: Init };

/** Finds the consistency models or isolation levels that a history satisfies, as `--consistency spectrum` does. */
export function checkSpectrum(columns: HistoryColumns, options: SpectrumOptions = {}): SpectrumVerdict {
  const read = withObjectsRead(columns, options);
  const { timeBudgetMs, now = () => performance.now() } = { ...defaults, ...options };
  if (read.clients === undefined && !read.names.some((f) => accessCalls.of(f) === 'cas'))
    return placeAll(read, options);
  const deadline = now() + timeBudgetMs;
  const timeLeft = (): number => Math.max(1, deadline - now());
  const verdict = placeAll(read, options);
  const { of, entries } = latticeOf(read);
  const passed = verdict.models.filter(
    ({ model, valid, follows = model }) => valid === true && isOfSessions(model) && !isOfTime(follows),
  );
  if (passed.length === 0) return verdict;
  const init = initFor(options.init ?? null, read);
  const plain = of === 'operations' ? interpreted(read, { ...options, init }).columns : read;
  const confirm = confirmation(plain, init);
  if (confirm === null) return verdict;

  // Real time orders a client's calls too, and linearizability checks refusals.
  const strongest = modelFor('linearizable', of);
  const only = [strongest, modelFor('sequential', of)];
  const isImplied =
    verdict.models[0]?.model !== strongest &&
    placeAll(read, { ...options, only, isBrief: true, explains: false, timeBudgetMs: firstShare * timeLeft() })
      .models[1]?.follows === strongest;
  if (isImplied) return verdict;

  const confirmed = new Map<SpectrumModel, Verdict>();
  const promised = [options.also, ...(options.alsoPromised ?? [])];
  passed.sort((a, b) => Number(promised.includes(b.model)) - Number(promised.includes(a.model)));
  for (const { model } of passed) {
    if (confirmed.has(model)) continue;
    const held = [...confirmed].flatMap(([one, { valid }]) => (valid === true ? [one] : []));
    const question = questionOf(model, held);
    const { together = [] } = question;
    let result = confirm((variant, explains) => {
      if (now() >= deadline) return { valid: 'unknown' };
      const overrides = {
        only: [...together, model],
        explains: explains && options.explains !== false,
        isBrief: options.only === undefined,
        // A search among sources must leave time for the other variants.
        timeBudgetMs: timeLeft() / 2,
      };
      const { models } = placeAll(variant, { ...options, ...overrides });
      return models.find(({ valid }) => valid !== true) ?? models[0] ?? { valid: 'unknown' };
    });
    if (result.valid === 'unknown' && !('kind' in accessesOf(plain, init)))
      result = decideExhaustively(question, plain, init, { now, deadline }) ?? result;
    confirmed.set(model, result);
    if (result.valid === true) for (const weaker of implied(entries, model)) confirmed.set(weaker, result);
  }
  return withConfirmed(verdict, entries, confirmed, read.isFromElsewhere === false);
}

/** Accepts the objects in records that the chosen data type reads, or that report the state of a node. */
function withObjectsRead(columns: HistoryColumns, { model }: SpectrumOptions): HistoryColumns {
  if (columns.unread === undefined) return columns;
  if (model !== undefined) return withDeclaredForms(model, columns);
  const hasStates = columns.values.some((value) => reportedState(value) !== null);
  return forCheck(columns, { knows: () => true, validates: () => hasStates });
}

/** A run can't leave out its refusals by an option, so its verdict lists them as not checked instead. */
function withConfirmed(
  verdict: SpectrumVerdict,
  entries: readonly SpectrumEntry[],
  confirmed: ReadonlyMap<SpectrumModel, Verdict & Pick<SpectrumResult, 'explanations'>>,
  isOfRun: boolean,
): SpectrumVerdict {
  const models = verdict.models.map((result): SpectrumResult => {
    const { model, title, promise } = result;
    const { valid = true, reason, explanations } = confirmed.get(model) ?? {};
    if (valid === true || (valid === 'unknown' && isOfRun)) {
      // The stronger model that it followed from may have failed its own confirmation.
      const { follows, followsTitle: _title, ...own } = result;
      return result.valid === true && follows !== undefined && confirmed.get(follows)?.valid === false ? own : result;
    }
    return { model, title, promise, valid, ...omitUndefined({ reason, explanations }) };
  });
  const { reason, advice, objectedAt } = [...confirmed.values()].find(({ valid }) => valid === 'unknown') ?? {};
  const subject = { kind: 'checker', name: 'consistency (refused cas)', isRequired: false } as const;
  const open: Partial<Verdict> =
    isOfRun && reason !== undefined
      ? { checks: [{ ...subject, status: 'not-checked', reason }] }
      : omitUndefined({ advice, objectedAt });
  return { ...verdict, ...open, models, strongest: strongestOf(entries, models), findings: findingsOf(models) };
}

/** Whether a model depends on the order of each client's calls, and not on real time. */
const isOfSessions = (model: SpectrumModel): boolean =>
  [...causalFamily, ...strict, ...graded].includes(model) ||
  model.startsWith('strong-session-') ||
  levelsOfSessions.includes(model);

const levelsOfSessions: readonly SpectrumModel[] = [
  'parallel-snapshot-isolation',
  'prefix',
  'update-atomic',
  'TCC',
  'read-atomic',
];

/** The data type of single operations, and the history in the form that it reads. */
function interpreted(
  given: HistoryColumns,
  { model, init }: Resolved,
): { dataType: Model<unknown>; columns: HistoryColumns } {
  // `init` has to fit a list or a queue only for the checks that use it.
  const dataType = model ?? modelOf(given, hasListAppends(given) || isOfQueues(given) ? null : init);
  const columns = withEmptied(initOfKey(init, null), withResultsInterpreted(dataType, given));
  return { dataType, columns: model === undefined && dataType.name === 'counter' ? withSums(columns, init) : columns };
}

function placeAll(read: HistoryColumns, options: PlaceOptions): SpectrumVerdict {
  const columns = unpackedFor(read, options);
  const { timeBudgetMs } = { ...defaults, ...options };
  const { now = () => performance.now(), allowed = [], assumptions = {} } = options;
  const deadline = now() + timeBudgetMs;
  const resolved: Resolved = { ...options, timeBudgetMs, init: initFor(options.init ?? null, columns) };
  const { of, entries } = latticeOf(columns);
  const results = new Map<SpectrumModel, Placed>();
  const requested = new Set<SpectrumModel>(
    options.only?.map((model) => modelFor(model, of)) ?? defaultModels(columns, options),
  );
  const bounded = boundedLevels.filter(({ model }) => of === 'transactions' && requested.has(model));
  const needed = new Set([...requested, ...bounded.flatMap(({ stronger, weaker }) => [stronger, weaker])]);
  const board: Board = {
    isOpen: (model) => needed.has(model) && !results.has(model),
    get: (model) => results.get(model)?.valid,
    setAlone: (result) => void results.set(result.model, result),
    set(model, verdict, more = {}) {
      const { valid, reason, anomaly } = verdict;
      results.set(model, { model, valid, ...omitUndefined({ reason, anomaly }), ...more });
      if (valid === true) follow(model, implied(entries, model));
      if (valid === false) {
        const stronger = entries.filter((one) => implied(entries, one.model).has(model)).map((one) => one.model);
        refute(model, stronger, { reason: reason ?? '', ...omitUndefined({ anomaly }) });
      }
    },
  };
  let found: Pick<SpectrumVerdict, 'anomalies' | 'unseen' | 'assumed' | 'objectedAt' | 'advice'> = {};
  let merged: readonly MergedResult[] = [];
  const open = notUnderstood(columns.unread);
  if (open !== null) {
    // A user's model may get the fields that the other checks don't know.
    if (options.model !== undefined && columns.written !== undefined && board.isOpen('linearizable')) {
      const evidence = checkLinearizable(
        columns,
        options.model,
        omitUndefined({ timeBudgetMs, memoryBudgetBytes: options.memoryBudgetBytes, now: options.now }),
      );
      board.set('linearizable', evidence, { evidence });
    }
    for (const model of needed) if (board.isOpen(model)) board.set(model, { valid: 'unknown', reason: open });
  } else if (of === 'operations') found = placeOperations(columns, resolved, board);
  else if (isOfLists(columns)) ({ merged, ...found } = placeLists(columns, resolved, board));
  else found = placeTransactions(columns, resolved, board);
  for (const level of bounded) results.set(level.model, reduced(level) ?? fromBounds(level, results));
  // All other levels need one sequence of versions, so nothing follows from these results.
  for (const result of merged) board.setAlone(result);
  const listed = [...entries, ...bounded, ...(of === 'transactions' ? guaranteeEntries : [])];
  if (of === 'transactions') placeStatements(columns, resolved, board);
  const models = listed.flatMap(({ model, title, promise }): readonly SpectrumResult[] => {
    const found = requested.has(model) ? results.get(model) : undefined;
    if (found === undefined) return [];
    const result = columns.isUntimed === true ? withoutTimes(found, entries, board) : found;
    return [{ ...result, ...borrowed(result), title, promise }];
  });
  const strongest = strongestOf(entries, models);
  const { reading, warning } = results.get('linearizable')?.evidence ?? {};
  return {
    valid: true,
    of,
    models,
    strongest,
    promised: null,
    findings: findingsOf(models),
    ...(reading !== undefined && omitUndefined({ reading, warning })),
    ...found,
  };

  /** The derived histories know neither assumptions nor allowed anomalies. */
  function reduced({ model, stronger, weaker }: BoundedLevel): Placed | null {
    if (board.get(stronger) !== false || board.get(weaker) !== true) return null;
    if ([allowed, assumptions.keys ?? [], assumptions.order ?? []].some(({ length }) => length > 0)) return null;
    // Without the reads that return it, an initial object would be taken for the values of single keys.
    if (isFields(options.init ?? null) && resolved.init === options.init) return null;
    const result = byReduction(model, columns, resolved.init, (derived, level) => {
      if (now() >= deadline) return { valid: 'unknown', reason: describeOverBudget('--time-budget') };
      const { models } = placeAll(derived, { ...options, only: [level], timeBudgetMs: deadline - now() });
      const { valid, reason, explanations } = models[0] as SpectrumResult;
      return { valid, ...omitUndefined({ reason, explanations }) };
    });
    return result && { ...result, model };
  }
  /** If the result follows from a model that was not requested, names that model and reuses its explanations. */
  function borrowed({ valid, follows }: Placed): Pick<SpectrumResult, 'explanations' | 'followsTitle'> {
    if (follows === undefined || requested.has(follows)) return {};
    const followsTitle = entries.find(({ model }) => model === follows)?.title ?? follows;
    const explanations = valid === false ? results.get(follows)?.explanations : undefined;
    return { followsTitle, ...(explanations === undefined ? {} : { explanations }) };
  }
  function follow(from: SpectrumModel, models: Iterable<SpectrumModel>): void {
    for (const model of models)
      if (results.get(model)?.valid !== true) results.set(model, { model, valid: true, follows: from });
  }
  function refute(
    from: SpectrumModel,
    models: readonly SpectrumModel[],
    why: Pick<SpectrumResult, 'reason' | 'anomaly'>,
  ): void {
    for (const model of models) {
      if (results.get(model)?.valid !== false) results.set(model, { model, valid: false, ...why, follows: from });
    }
  }
}

/** Whether a model depends on real time. */
const isOfTime = (model: SpectrumModel): boolean =>
  /^(?:linearizable|read-after-write|strict-|strong-(?!session|eventual))/.test(model);

/**
 * The result for a history without timestamps, whose order of sessions is arbitrary. Only the failure of a weaker model
 * that ignores real time says something about a real-time model.
 */
function withoutTimes(result: Placed, entries: readonly SpectrumEntry[], board: Board): Placed {
  const { model, valid, follows } = result;
  if (!isOfTime(model)) {
    // The order that satisfied a real-time model proves this one, but that model is not listed as valid.
    return valid === true && follows !== undefined && isOfTime(follows) ? { model, valid } : result;
  }
  const isRefuted = [...implied(entries, model)].some((weaker) => !isOfTime(weaker) && board.get(weaker) === false);
  return valid === 'unknown' || isRefuted ? result : { model, valid: 'unknown', reason: noTimes(model) };
}

function noTimes(model: SpectrumModel): string {
  const instead: Partial<Record<SpectrumModel, SpectrumModel>> = {
    linearizable: 'sequential',
    'read-after-write': 'RYW',
  };
  const untimed = instead[model] ?? model.replace(/^(?:strict|strong)-/, '');
  return `the history has no invocation and completion times: check for ${untimed} instead`;
}

type Placed = Omit<SpectrumResult, 'title' | 'promise'>;

function fromBounds({ model, stronger, weaker }: BoundedLevel, results: ReadonlyMap<SpectrumModel, Placed>): Placed {
  const [upper, lower] = [results.get(stronger), results.get(weaker)];
  if (upper?.valid === true) return { model, valid: true, follows: stronger };
  if (lower?.valid === false) {
    const { follows = weaker, reason, anomaly } = lower;
    return { model, valid: false, follows, ...omitUndefined({ reason, anomaly }) };
  }
  const undecided = [upper, lower].find((bound) => bound?.valid === 'unknown');
  const between = `the history satisfies ${weaker} but not ${stronger}, and Clew has no complete search for ${model}, which lies between them`;
  return { model, valid: 'unknown', reason: undecided?.reason ?? between };
}

/** Records the verdicts, and propagates them through the lattice. */
interface Board {
  /** Whether the model was requested and is still undecided. */
  isOpen(model: SpectrumModel): boolean;
  get(model: SpectrumModel): Valid | undefined;
  /** Records a result from which nothing follows. */
  setAlone(result: Placed): void;
  set(
    model: SpectrumModel,
    verdict: Verdict & Pick<SpectrumResult, 'anomaly'>,
    evidence?: Pick<SpectrumResult, 'explanations' | 'evidence'>,
  ): void;
}

const defaults = { timeBudgetMs: 60_000, memoryBudgetBytes: defaultBytesMax } as const;
/** The share of the time for a first attempt at linearizability. If that holds, it implies the other models. */
const firstShare = 0.25;
/** The same share if only weaker models were requested. */
const shortcutShare = 0.1;

function placeOperations(
  given: HistoryColumns,
  options: Resolved,
  board: Board,
): Pick<Verdict, 'objectedAt' | 'advice'> {
  const { init, now = () => performance.now(), history } = options;
  const { timeBudgetMs, memoryBudgetBytes } = { ...defaults, ...options };
  const { settlesWithinS, isSingleNode = false, stoppedNodes = [] } = options;
  const { dataType, columns } = interpreted(given, options);
  const deadline = now() + timeBudgetMs;
  const realTime = (share: number, ordered = columns): LinearizableVerdict =>
    checkLinearizable(ordered, options.model ?? modelOf(columns, init), {
      evidence: ordered === columns && (options.explains ?? true),
      timeBudgetMs: Math.max(1, share * (deadline - now())),
      memoryBudgetBytes,
      now,
    });
  if (board.isOpen('convergence'))
    place(
      'convergence',
      convergence({
        isSingleNode,
        stoppedNodes,
        ...(settlesWithinS === undefined ? {} : { settlesWithinS }),
      }),
    );
  if (board.isOpen('strong-eventual')) place('strong-eventual', strongEventual());
  let first: LinearizableVerdict | null = null;
  if (board.isOpen('linearizable')) {
    first = realTime(firstShare);
    // The positions are one possible order for all keys together.
    const isByKey =
      holdsOnlyByKey(columns, first) && realTime(firstShare, { ...columns, concurrentTies: false }).valid !== true;
    if (first.valid !== 'unknown' && !isByKey) board.set('linearizable', first, { evidence: first });
  }
  const unclear = unclearUpdate(dataType, columns);
  const objected =
    unclear === null ? objectionToWhole(dataType, columns) : objectionTo(dataType, columns, unclear.row, unclear.doubt);
  const blocked =
    objected === null ? [] : lattice.filter(({ model }) => model !== 'linearizable' && board.isOpen(model));
  for (const { model } of blocked) board.set(model, { valid: 'unknown', reason: objected?.objection ?? '' });
  if (board.isOpen('read-after-write')) {
    const evidence = checkReadAfterWrite(columns, init);
    board.set('read-after-write', evidence, { evidence });
  }
  const budget = { deadline, bytesMax: memoryBudgetBytes, now };
  const requested = lattice.map(({ model }) => model).filter((model) => isOfSessions(model) && board.isOpen(model));
  const search = placeCausal(columns, dataType, options, budget, board);
  const undecided = requested.filter((model) => board.get(model) === 'unknown');
  if (search !== null && undecided.length > 0) {
    // Real time leaves a read few sources, so linearizability is often the quickest proof of a weaker model.
    const evidence = first === null ? realTime(shortcutShare, { ...columns, concurrentTies: false }) : null;
    if (evidence?.valid === true) board.set('linearizable', evidence);
    else placeBySearch(search, undecided, options, budget, board);
  }
  // A weaker model may have refuted it by now. Otherwise it gets the remaining time.
  if (first !== null && board.isOpen('linearizable')) {
    const evidence = first.valid === 'unknown' ? realTime(1) : first;
    if (holdsOnlyByKey(columns, evidence)) board.setAlone({ model: 'linearizable', valid: true, evidence });
    else board.set('linearizable', evidence, { evidence });
  }
  return blocked.length > 0 ? (objected?.details ?? {}) : omitUndefined({ objectedAt: first?.objectedAt });

  /** Checks a model that needs to know which node served each operation. */
  function place(model: SpectrumModel, checker: Checker<ConvergenceVerdict | StrongEventualVerdict>): void {
    if (history === undefined) board.set(model, nodesUnknown);
    else {
      const evidence = runChecker(checker, history);
      board.set(model, evidence, { evidence });
    }
  }
}

/**
 * Within a tick of the clock, the orders of two keys may contradict each other through the orders of the clients. So
 * linearizable keys don't imply the models that span keys.
 */
const holdsOnlyByKey = ({ concurrentTies }: HistoryColumns, { valid, parts }: LinearizableVerdict): boolean =>
  concurrentTies === true && valid === true && parts.valid > 1;

/** Infers the data type if the caller gave none. */
function modelOf(columns: HistoryColumns, init: Init): Model<unknown> {
  if (isOfQueues(columns)) return init === null ? fifoQueue : startingFrom(fifoQueue, init);
  if (hasListAppends(columns)) return init === null ? appendList : startingFrom(appendList, init);
  if (init === null && collectionTypeOf(columns) === 'set') return set;
  // A run names the data type that it has to be checked for.
  if (columns.isFromElsewhere !== false) {
    if (init === null && isOfSets(columns)) return set;
    if (isOfCounters(columns)) return init === null ? counter : startingFrom(counter, init);
  }
  return startingFrom(kv, init);
}

/**
 * Appends of strings belong to a key-value store. The history is of lists if anything else is appended, or if a read
 * returns a list.
 */
function hasListAppends({ names, f, input, output, values }: HistoryColumns): boolean {
  const append = names.indexOf('append');
  const first = f.indexOf(append);
  if (first < 0) return false;
  const isListRead = (value: number, row: number): boolean => f[row] !== append && isList(values[value] as Json);
  return typeof values[input[first] as number] !== 'string' || output.some(isListRead);
}

const nodesUnknown: Verdict = {
  valid: 'unknown',
  reason: 'it is not known which node served each read, so final reads can’t be compared',
};

const causalFamily: readonly SpectrumModel[] = ['sequential', 'CCv', 'CM', 'CC', 'PRAM'];
const strict: readonly SpectrumModel[] = ['RYW', 'MR', 'MW', 'WFR', ...anyOrderModels];
const graded: readonly SpectrumModel[] = ['RYW-graded', 'MR-graded', 'MW-graded', 'WFR-graded'];

/**
 * Each model gets an equal share of the remaining time. The promised ones come first, so that no other guarantee can make
 * them fail. Then comes sequential, which implies all others, and then the weakest, whose violations are the plainest.
 */
function placeBySearch(
  search: Search,
  models: readonly SpectrumModel[],
  { only, isBrief = only === undefined, also, alsoPromised = [], explains = true }: Resolved,
  budget: Budget,
  board: Board,
): void {
  const promised = [also ?? [], alsoPromised].flat().map((model) => modelFor(model, 'operations'));
  const isNamed = (model: SpectrumModel): boolean => !isBrief || promised.includes(model);
  const priority = (model: SpectrumModel): number => (promised.includes(model) ? 2 : Number(model === 'sequential'));
  const queue = models.toReversed().sort((a, b) => priority(b) - priority(a));
  for (const [i, model] of queue.entries()) {
    if (board.get(model) !== 'unknown') continue;
    const later = queue.slice(i + 1);
    const shares = 1 + later.filter(isNamed).length + Number(board.isOpen('linearizable') || !later.every(isNamed));
    const deadline = budget.now() + (budget.deadline - budget.now()) / shares;
    const held = models.filter((one) => board.get(one) === true);
    const { explanations, ...verdict } = search(questionOf(model, held), { ...budget, deadline }, !isNamed(model));
    board.set(model, verdict, explains ? omitUndefined({ explanations }) : {});
  }
}

/** Makes the direct checks. Returns the search that may decide the models which those leave unknown. */
function placeCausal(
  columns: HistoryColumns,
  dataType: Model<unknown>,
  options: Resolved,
  budget: Budget,
  board: Board,
): Search | null {
  const isAnyOpen = (models: readonly SpectrumModel[]): boolean => models.some((model) => board.isOpen(model));
  if (!isAnyOpen([...causalFamily, ...strict, ...graded])) return null;
  if (options.model === undefined ? isOfQueues(columns) : prepareModel(options.model).family === 'fifo-queue') {
    placeQueues(columns, options, budget, board);
    return null;
  }
  const accesses = accessesOf(columns, options.init);
  const type = isEmptyInit(options.init) ? collectionTypeOf(columns) : null;
  const isOfCollections = type === 'set' || (type === 'list' && hasListAppends(columns));
  // Reads alone would also pass for those of registers, in which nobody has written an empty list.
  if ('kind' in accesses || isOfCollections) {
    if (isOfCollections) {
      const check = collectionChecks(columns, type, clockBytesWithin(budget.bytesMax));
      // The models without a check of their own may follow from these.
      const isForOthers = isAnyOpen(['CM', 'PRAM']);
      for (const model of collectionModels) {
        if (!board.isOpen(model) && !(isForOthers && board.get(model) === undefined)) continue;
        const { explanations, ...verdict } = check(model);
        board.set(model, verdict, explanations && { explanations });
      }
    }
    const reason =
      isOfCollections || !('kind' in accesses)
        ? `this model is checked for registers, not for ${type ?? 'set'}s`
        : `operation ${columns.invoked[accesses.row] ?? '?'}: ${accesses.objection}`;
    for (const model of [...causalFamily, ...strict, ...graded].filter(board.isOpen))
      board.set(model, { valid: 'unknown', reason });
    if (isBundled(dataType) && originOf(dataType)?.name === 'counter') return counterSearch(columns, dataType);
    return dataType.step === set.step && dataType.init === null && isEmptyInit(options.init)
      ? setSearch(columns)
      : null;
  }
  const causal = causality(relate(accesses), clockBytesWithin(budget.bytesMax));
  const found = conflicts(causal);
  const place = (model: SpectrumModel, verdict: ModelVerdict): void => {
    board.set(model, verdict, explained(verdict, causal.relations, options));
  };
  const needsCausal = isAnyOpen([...causalFamily, ...graded]);
  if (needsCausal && board.get('CC') === undefined) place('CC', checkCC(causal, found));
  if (isAnyOpen(['CCv', 'sequential', ...strict])) placeIfOpen('CCv', () => checkCCv(causal, found));
  // If a sequential order is easy to find, the check of CM can be skipped.
  const order = board.isOpen('sequential') ? searchSequential(accesses, causal.relations, budget, true) : null;
  if (order?.valid === true) place('sequential', order);
  if (isAnyOpen(['CM', 'sequential', 'PRAM'])) placeIfOpen('CM', () => checkCM(causal, found));
  if (board.isOpen('PRAM')) place('PRAM', checkPRAM(causal));
  if (isAnyOpen([...strict, ...graded])) {
    const known = {
      first: [options.also ?? [], options.alsoPromised ?? []].flat(),
      isCausal: board.get('CC') === true,
    };
    for (const verdict of checkSessions(causal, (model, mode) => board.isOpen(nameOf(model, mode)), known)) {
      place(nameOf(verdict.model, verdict.mode), verdict);
    }
  }
  // If CCv or CM were violated, sequential consistency would be refuted by now. CM implies PRAM.
  if (board.isOpen('sequential') && causal.relations.ambiguity !== null)
    placeWithoutIdle(withoutIdleWrites(accesses, accesses.nodes));
  if (board.isOpen('sequential')) {
    const verdict = order?.valid === false ? order : searchSequential(accesses, causal.relations, budget);
    place('sequential', verdict);
  }
  return causal.relations.ambiguity !== null || causal.cyclic ? registerSearch(accesses, causal) : null;

  /** Ambiguous writes may be ones that change nothing, so try again without those. */
  function placeWithoutIdle(busy: Accesses | null): void {
    const relations = busy === null ? null : relate(busy);
    if (busy === null || relations?.ambiguity !== null) return;
    const again = causality(relations, clockBytesWithin(budget.bytesMax));
    const others = conflicts(again);
    const weaker = checkCC(again, others);
    const verdict = weaker.valid === false ? weaker : checkSequential(busy, again, others, budget);
    if (verdict.valid !== 'unknown') board.set('sequential', verdict, explained(verdict, relations, options));
  }

  /** A model that other results follow from is checked even if it was not requested. */
  function placeIfOpen(model: SpectrumModel, check: () => ModelVerdict): void {
    if (board.get(model) === undefined) place(model, check());
  }
}

/** For queues, only sequential consistency can be checked. The weaker models are defined for reads and writes. */
function placeQueues(columns: HistoryColumns, { model, init }: Resolved, budget: Budget, board: Board): void {
  if (board.isOpen('sequential')) {
    const initial = model === undefined || init !== null ? init : elementsOf(model.init as Sequence);
    const { valid, reason, explanations } = checkQueues(columns, initial, budget);
    const verdict = { valid, ...(reason === undefined ? {} : { reason }) };
    board.set('sequential', verdict, explanations === undefined ? {} : { explanations });
  }
  const reason = 'this model is defined for reads and writes, not for queues';
  for (const one of [...causalFamily, ...strict, ...graded]) {
    if (board.isOpen(one)) board.set(one, { valid: 'unknown', reason });
  }
}

/** The time limit for the explanations of one model. */
const explainedMsMax = 3000;
const explainedShare = 0.1;

const nameOf = (model: SessionVerdict['model'], mode: SessionVerdict['mode']): SpectrumModel =>
  mode === undefined ? model : `${model}-${mode === 'strict' ? 'any-order' : mode}`;

/** The explanations of a verdict that is false. */
function explained(
  verdict: ModelVerdict,
  relations: Relations,
  { init, explains = true, timeBudgetMs = defaults.timeBudgetMs, now }: Resolved,
  isWanted?: ExplainOptions['isWanted'],
): Pick<SpectrumResult, 'explanations'> {
  if (!explains || verdict.valid !== false) return {};
  const budget = Math.min(explainedMsMax, explainedShare * timeBudgetMs);
  return {
    explanations: explain(verdict, relations, { init, timeBudgetMs: budget, ...omitUndefined({ now, isWanted }) }),
  };
}

const guaranteeEntries = lattice.filter(({ model }) => isGuarantee(model));

/** The session guarantees of transactions. */
function placeStatements(columns: HistoryColumns, options: Resolved, board: Board): void {
  const only = guaranteeEntries.map(({ model }) => model).filter(board.isOpen);
  if (only.length === 0) return;
  const { model: dataType, init, ...others } = options;
  const statements = isOfLists(columns) || dataType !== undefined ? null : asStatements(columns, init);
  if (statements === null) {
    const reason = 'this model is checked for transactions that only read, write and delete registers';
    for (const model of only) board.setAlone({ model, valid: 'unknown', reason });
    return;
  }
  for (const result of placeAll(statements.columns, { ...others, only, init: statements.init }).models) {
    const { model, valid } = result;
    const explanations = result.explanations?.map(statements.located);
    // The reason of a violation has the positions of statements.
    const reason = valid === false ? (explanations?.[0]?.headline ?? `not ${result.title}`) : result.reason;
    board.setAlone({ model, valid, ...omitUndefined({ reason, explanations }) });
  }
}

/** Transactions on lists: every level is decided. */
function placeLists(
  columns: HistoryColumns,
  { init, allowed = [], explains = true, assumptions = {}, memoryBudgetBytes = defaults.memoryBudgetBytes }: Resolved,
  board: Board,
): Pick<SpectrumVerdict, 'anomalies' | 'unseen' | 'assumed'> & { readonly merged: readonly MergedResult[] } {
  const asksMerging = mergingLevels.some(board.isOpen) && !allowed.includes('incompatible-order');
  const lists = columns.lists ?? listColumnsOf(columns);
  if (lists.strange >= 0 || !isEmptyInit(init)) {
    const reason =
      lists.strange >= 0
        ? `operation ${columns.invoked[lists.strange] ?? '?'} is not a list-append transaction, or completes with other steps than it was invoked with`
        : 'transactions on lists must begin with empty lists: instead of --init, begin the history with a transaction that appends the first elements';
    for (const { model } of transactionLattice) board.set(model, { valid: 'unknown', reason });
    return { merged: [] };
  }
  const graph = listGraph(columns, lists);
  const { breaches, anomalies } = listLevels(graph, {
    allowed,
    also: board.isOpen('monotonic-atomic-view') ? ['monotonic-atomic-view'] : [],
  });
  // Explain the weakest level that fails. The levels that hold then follow from the strongest one.
  for (const { model } of transactionLattice.toReversed()) {
    const breach = breaches.get(model) ?? null;
    if (breach === null || board.get(model) !== undefined) continue;
    const repeats = anomalies.find(({ name }) => name === breach.name)?.count ?? 1;
    const explanation = explains ? explainBreach(graph, model, breach, repeats) : null;
    const reason = explanation === null ? breach.name : `${explanation.headline} (${explanation.pattern})`;
    board.set(model, { valid: false, reason }, explanation === null ? {} : { explanations: [explanation] });
  }
  const wrong = wrongAssumption(graph, assumptions);
  if (wrong !== null && board.get('read-uncommitted') === undefined) {
    const explanation = explainAssumption(graph, wrong);
    const reason = `${explanation.headline} (${explanation.pattern})${describeOmissions(true)}`;
    board.set('read-uncommitted', { valid: false, reason }, explains ? { explanations: [explanation] } : {});
  }
  const [twice] = graph.ambiguous;
  const holds: Verdict =
    twice === undefined
      ? { valid: true }
      : { valid: 'unknown', reason: `one element was appended to ${describeKey(lists.keys[twice] ?? null)} twice` };
  for (const { model } of transactionLattice) {
    if (breaches.get(model) === null && board.get(model) === undefined) board.set(model, holds);
  }
  // An assumption is about the one sequence of a key's versions.
  const mayMerge = asksMerging && Object.keys(assumptions).length === 0;
  const merged = mayMerge ? mergedResults(graph, { bytesMax: memoryBudgetBytes, explains, holds }) : [];
  return { merged, anomalies, unseen: describeUnseen(graph), ...assumed(assumptions, () => namedAppends(graph)) };
}

/** Describes the appends that no read observed, and that therefore can't violate a level. */
function describeUnseen({ unread: { appends, of, keys }, lists }: ListGraph): string {
  if (appends === 0) return `every one of ${count(of, 'append')} was read`;
  const all = `no read observed ${number(appends)} of ${count(of, 'append')}`;
  return keys === 0 ? all : `${all}, and no read covered ${number(keys)} of ${count(lists.keys.length, 'key')}`;
}

/** The descriptions of the assumptions, if there are any. */
function assumed(...taken: Parameters<typeof describeAssumptions>): Pick<SpectrumVerdict, 'assumed'> {
  const sentences = describeAssumptions(...taken);
  return sentences.length === 0 ? {} : { assumed: sentences };
}

/** The memory limit for clocks under a budget. The default budget allows more for them, and a lower one holds as it is. */
const clockBytesWithin = (bytesMax: number): number =>
  bytesMax < defaultBytesMax ? bytesMax : Math.max(bytesMax, clockBytesMax);

/**
 * The read committed of Biswas and Enea is quick to decide. Unlike that of Adya and Elle, it includes session order and
 * a monotonic view, so it implies all of these.
 */
const belowMonotonicSessions = ['read-committed', 'monotonic-atomic-view', 'strong-session-read-committed'] as const;

/** Transactions on registers. */
function placeTransactions(columns: HistoryColumns, options: Resolved, board: Board): Pick<SpectrumVerdict, 'assumed'> {
  const { init, now = () => performance.now(), explains = true, assumptions = {} } = options;
  const { timeBudgetMs, memoryBudgetBytes } = { ...defaults, ...options };
  const deadline = now() + timeBudgetMs;
  const budget = { now, deadline, bytesMax: memoryBudgetBytes };
  const analysis = transactionAnalysis(columns, init, clockBytesWithin(memoryBudgetBytes));
  const { relations, accesses, isWrong, isIncomplete, ambiguity, verdictOf, misreadsOf } = analysis;
  const levels = registerLevels.filter((level) => board.isOpen(level));
  // The search for version orders drops ambiguous reads. With them it is worth its time only for the assumptions.
  const isSkipped = isWrong || (ambiguity !== null && Object.keys(assumptions).length === 0);
  const history = relations === null || accesses === null || isSkipped ? null : { relations, accesses };
  const sentences: Pick<SpectrumVerdict, 'assumed'> =
    history === null ? {} : assumed(assumptions, () => namedVersions(history.relations, versionsOf(history.relations)));
  const alone: RegisterHistory['failAlone'] = (among, level) => failAlone(analysis, among, level, init, budget);
  const decided = (some: readonly RegisterLevel[], given: Assumptions = {}) =>
    history === null ? null : decideLevels({ ...history, assumptions: given, failAlone: alone }, some, budget);
  const answers = decided(levels, assumptions);
  /** Decides the failed levels again without the assumptions. If one still fails, its explanation omits them. */
  const plain =
    sentences.assumed === undefined ? answers : decided(levels.filter((level) => answers?.get(level)?.valid === false));
  // Levels that hold reduce the remaining work. But if some reads were ambiguous, not all were replayed, so this is
  // skipped.
  for (const level of levels) {
    if (answers?.get(level)?.valid === true && !isIncomplete && board.isOpen(level)) board.set(level, { valid: true });
  }
  // The weakest first, since its violations also violate the others.
  for (const each of transactionModels) {
    const model = each.model === 'causal' ? 'TCC' : each.model;
    // A read that is wrong by itself violates every level.
    const isForAll = isWrong && levels.some(board.isOpen);
    const isReadCommitted = model === 'read-committed';
    if (!(isReadCommitted ? belowMonotonicSessions.some(board.isOpen) : board.isOpen(model)) && !isForAll) continue;
    const verdict = isReadCommitted && isWrong ? misreadsOf(each) : verdictOf(each);
    // The search for sources decides ambiguous reads, but would need even more memory than the clocks.
    if (verdict.valid === 'unknown' && (ambiguity !== null || relations === null)) continue;
    if (isReadCommitted && !isWrong) {
      placeBelow(verdict, analysis, options, budget, board);
      continue;
    }
    const described = verdict.valid === false ? analysis.describable() : null;
    const evidence = described === null ? {} : explained(verdict, described, options, isWrong ? isMisread : undefined);
    board.set(model, verdict, evidence);
  }
  const broken = levels.toReversed().flatMap((level) => {
    const answer = answers?.get(level);
    return answer?.valid === false ? [{ level, answer, without: plain?.get(level) ?? answer }] : [];
  });
  // Levels that fail without assumptions come first, so that no stronger level seems to depend on them.
  for (const { level, answer, without } of broken.sort((a, b) => doubtful(a.without) - doubtful(b.without))) {
    const described = board.isOpen(level) ? analysis.describable() : null;
    if (described === null) continue;
    const time = { now, deadline: now() + Math.min(explainedMsMax, explainedShare * timeBudgetMs) };
    const { among } = without.valid === false ? without : answer;
    const given = without.valid === false ? {} : assumptions;
    const explanation = explains ? explainNoOrder(described, level, among, init, time, given) : null;
    const headline = explanation?.headline ?? `no order of ${among.length} transactions explains what they read`;
    const name = explanation === null ? '' : ` (${explanation.pattern})`;
    const reason = `${headline}${name}${without.valid === false ? '' : describeOmissions(without.valid)}`;
    board.set(level, { valid: false, reason }, explanation === null ? {} : { explanations: [explanation] });
  }
  const isFull = levels.some((level) => {
    const answer = answers?.get(level);
    return answer?.valid === 'unknown' && answer.raise === '--memory-budget';
  });
  // With unique values the search above was complete, so the levels that it left open are out of budget.
  const reason = describeOverBudget(isFull ? '--memory-budget' : '--time-budget');
  const spent = history === null || ambiguity !== null ? [] : levels.filter(board.isOpen);
  placeOthers(columns, options, budget, board, spent);
  for (const level of spent.filter(board.isOpen)) board.set(level, { valid: 'unknown', reason });
  return sentences;
}

/** Decides what it can of `belowMonotonicSessions` from the `verdict` on that read committed. No read is wrong by itself. */
function placeBelow(
  verdict: ModelVerdict,
  analysis: TransactionAnalysis,
  options: Resolved,
  budget: Budget,
  board: Board,
): void {
  // Without a monotonic view, a topological order of the sessions and wr dependencies serves as the version order.
  const holding = belowMonotonicSessions.filter(
    (level) => verdict.valid === true || (level !== 'monotonic-atomic-view' && analysis.isAcyclic()),
  );
  for (const level of holding) if (board.isOpen(level)) board.set(level, { valid: true });
  const open = transactionLattice
    .map(({ model }) => model)
    .filter((level) => belowMonotonicSessions.some((one) => one === level) && board.isOpen(level));
  const relations = open.length > 0 && analysis.ambiguity === null ? analysis.describable() : null;
  if (relations === null) return;
  const { explanations = [] } = explained(verdict, relations, { ...options, explains: true });
  const excerpt = excerptAround(relations, explanations, options.init);
  if (excerpt === null) return;
  const found = verdictsBySources(relations.columns, excerpt, open, budget, explainedMsOf(options));
  for (const { level, explanations: own, ...result } of found) {
    if (result.valid === false) board.set(level, result, own && { explanations: own });
  }
}

const explainedMsOf = ({ explains = true, timeBudgetMs = defaults.timeBudgetMs }: Resolved): number =>
  explains ? Math.min(explainedMsMax, explainedShare * timeBudgetMs) : 0;

/**
 * Decides the open levels, except those in `spent`, by the search for sources. It handles repeated values, inserts,
 * deletes and predicates, but not assumptions.
 */
function placeOthers(
  given: HistoryColumns,
  options: Resolved,
  budget: Budget,
  board: Board,
  spent: readonly SpectrumModel[],
): void {
  const { init, assumptions = {} } = options;
  const levels = transactionLattice
    .map(({ model }) => model)
    .filter((one) => board.isOpen(one) && !spent.includes(one));
  if (levels.length === 0) return;
  const columns = unpacked(given);
  const rows = rowHistory(columns, init);
  if ('kind' in rows) {
    // The user's model may know the other operations.
    if (board.isOpen('strict-serializable')) {
      const { now, deadline, bytesMax } = budget;
      const limits = { timeBudgetMs: Math.max(1, deadline - now()), memoryBudgetBytes: bytesMax, now };
      const evidence = checkLinearizable(columns, options.model ?? openRegisters(init), limits);
      if (evidence.valid !== 'unknown' || options.model !== undefined)
        board.set(
          'strict-serializable',
          { ...evidence, ...omitUndefined({ anomaly: evidence.failures[0]?.explanation }) },
          { evidence },
        );
    }
    const reason = `operation ${columns.invoked[rows.row] ?? '?'}: ${rows.objection}`;
    for (const level of levels.filter(board.isOpen)) board.set(level, { valid: 'unknown', reason });
    return;
  }
  const explainedMs = explainedMsOf(options);
  const isAssuming =
    (assumptions.keys ?? []).some((name) => name !== 'wfr-keys') || (assumptions.order ?? []).length > 0;
  for (const { level, explanations, ...verdict } of verdictsBySources(columns, rows, levels, budget, explainedMs)) {
    const isUnchecked = verdict.valid === true && isAssuming && registerLevels.some((one) => one === level);
    if (isUnchecked) board.set(level, { valid: 'unknown', reason: assumptionsUnchecked });
    else if (board.isOpen(level) || verdict.valid === false)
      board.set(level, verdict, explanations && { explanations });
  }
}

const assumptionsUnchecked =
  'it holds without the assumptions, which can be checked only for reads and writes of unique values: omit --assume and --order';

const doubtful = ({ valid }: Verdict): number => [false, 'unknown', true].indexOf(valid);

/** Says what the verdict would be without the assumptions that make the level fail. */
const describeOmissions = (valid: true | 'unknown'): string =>
  valid === true
    ? '. This depends on the assumptions: without them, the level holds'
    : '. This depends on the assumptions: without them, it is not known whether the level holds';

/** The models that hold and are not implied by another that holds. Convergence is independent of the others. */
function strongestOf(entries: readonly SpectrumEntry[], models: readonly SpectrumResult[]): readonly SpectrumModel[] {
  const holding = models.filter(({ valid }) => valid === true).map(({ model }) => model);
  const isImplied = (model: SpectrumModel): boolean =>
    holding.some((other) => implied(entries, other).has(model)) ||
    boundedLevels.some((one) => one.model === model && holding.includes(one.stronger));
  return holding.filter((model) => !isImplied(model));
}

// Judging a spectrum against a model that the system guarantees.

/** The verdict with the result of the `promised` model. Without a guarantee, a spectrum is always valid. */
export function promising(verdict: SpectrumVerdict, promised: SpectrumModel | null): SpectrumVerdict {
  if (promised === null) return verdict;
  const { models, of } = verdict;
  const model = modelFor(promised, of);
  const found = models.find((one) => one.model === model);
  if (found === undefined) {
    const known = (of === 'transactions' ? transactionLattice : lattice).map((one) => one.model);
    const reason = `a history of ${of} has no model ${model} (it has: ${known.join(', ')})`;
    return { ...verdict, valid: 'unknown', reason, promised: model };
  }
  const { valid, reason } = found;
  const violated = models.find((one) => one.model === found.follows) ?? found;
  const findings =
    valid === false ? leadingWithReason(findingsOf(againstPromise(verdict, found)), violated) : verdict.findings;
  const anomalies = verdict.anomalies?.map((one) =>
    valid === false && isIsolationLevel(model) && allows(model, one.name) ? { ...one, isAllowed: true as const } : one,
  );
  return { ...verdict, valid, ...omitUndefined({ reason, anomalies }), findings, promised: model };
}

/** The worst of the verdicts for several guarantees. */
function promisingAll(verdict: SpectrumVerdict, models: readonly SpectrumModel[]): SpectrumVerdict {
  // A divergence may still be dropped, if the run has not settled. So it must not hide another violation.
  const each = models
    .toSorted((a, b) => Number(isOfFinalState(a)) - Number(isOfFinalState(b)))
    .map((model) => promising(verdict, model));
  const valid = mergeValid(each.map((one) => one.valid));
  const worst = each.find((one) => one.valid === valid) ?? verdict;
  return each.length > 1 ? { ...worst, allPromised: each.flatMap(({ promised }) => promised ?? []) } : worst;
}

const isOfFinalState = (model: SpectrumModel): boolean => model === 'convergence' || model === 'strong-eventual';

/**
 * The results that show why the guaranteed model fails. Violations of other models only are allowed, and prove nothing.
 */
function againstPromise(
  { models, of }: SpectrumVerdict,
  { model, follows }: SpectrumResult,
): readonly SpectrumResult[] {
  const weaker = implied(of === 'transactions' ? transactionLattice : lattice, model);
  return models.filter((one) => one.model === model || one.model === follows || weaker.has(one.model));
}

// The spectrum as one of the checkers of a run.

/**
 * `The strongest model that holds: causal memory (CM).` For a guarantee that held: `Sequential, as promised; not
 * linearizable: …`
 */
export function spectrumSummary(verdict: SpectrumVerdict): string {
  const { promised, models, of } = verdict;
  if (promised === null) return `The strongest model that holds: ${describeStrongest(verdict)}.`;
  const { allPromised = [promised] } = verdict;
  const title = allPromised.map((model) => titleOf(model, of)).join(' and ');
  const [strongest] = models;
  const more = strongest?.valid === false ? beyondPromise(strongest, of) : '';
  const found = models.find(({ model }) => model === allPromised.at(-1))?.evidence;
  const took = found !== undefined && 'tookMs' in found ? ` ${convergence().summary(found)}` : '';
  return `${title.charAt(0).toUpperCase()}${title.slice(1)}, as promised${more}.${took}`;
}

/**
 * Describes the anomaly of a stronger model. For transactions it says that the anomaly is allowed, or its name would
 * read like a violation.
 */
function beyondPromise({ title, reason, anomaly = reason }: SpectrumResult, of: SpectrumVerdict['of']): string {
  if (of === 'operations') return `; ${reason ?? `not ${title}`}`;
  // The level that a reason names includes session order, unlike Elle's level of the same name.
  return `. Allowed at that level, though not ${title}${anomaly === undefined ? '' : `: ${anomaly}`}`;
}

/** Says which models the history satisfies; invalid only where `atLeast` does not hold. */
export function consistency(
  atLeast: SpectrumModel | null,
  options: Omit<SpectrumOptions, 'history'> = {},
): DescribedChecker<SpectrumVerdict> {
  const level = atLeast === null ? null : modelFor(atLeast, 'transactions');
  const promised = atLeast === null ? [] : [atLeast, ...(options.alsoPromised ?? [])];
  const checker: DescribedChecker<SpectrumVerdict> = {
    name: 'consistency',
    description: 'which consistency models the history satisfies (with --consistency, or if a server guarantees one)',
    needsFinalState: promised.some(isOfFinalState),
    summary: spectrumSummary,
    check: readsAny((history) => {
      const columns = ofRun(sharedColumnsWithLists(history));
      return requireObservation(
        promisingAll(checkSpectrum(columns, { ...options, history, also: atLeast }), promised),
        columns,
      );
    }),
    ...(level !== null && isIsolationLevel(level) ? { watch: (now) => watchLists(level, checker.check, now) } : {}),
  };
  return checker;
}
