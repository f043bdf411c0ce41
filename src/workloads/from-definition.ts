/** Makes the `Workload` that a definition of `defineWorkload` describes. */

import { listedFindings, type Finding } from '../../checkers/finding.ts';
import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import type { Model } from '../../checkers/models/model.ts';
import { boundFieldsOf } from '../../checkers/models/own-model.ts';
import { needingEvidence } from '../../checkers/own-checker.ts';
import { checkWith, notChecked, type Checker, type Verdict } from '../../checkers/verdict.ts';
import type { Json, Settings } from '../definitions/protocol.ts';
import { settingsOfWorkload } from '../definitions/workload-client.ts';
import { unknownName, UsageError } from '../core/errors.ts';
import { unwatched } from '../core/inputs/setting-reads.ts';
import { formatValue } from '../core/json.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { callOf } from '../history/call.ts';
import type { History } from '../history/operation.ts';
import { fieldsOf } from '../core/json.ts';
import { baseName, nemesisRecord } from '../history/nemesis-record.ts';
import { pairs } from '../history/pairs.ts';
import { declarationOf, plainDeclarations, type OperationDeclarations } from './declarations.ts';
import type { CallChecker, FaultSpan, CallTemplates, Operations, WorkloadDefinition, WrongCall } from './definition.ts';
import { lift, map, nothing, type Generator } from './generator/index.ts';
import { linearizableKeys, passes } from './promises.ts';
import { declaring } from './request-client.ts';
import type { Workload, WorkloadOptions } from './workload.ts';

const findingsMax = 20;

/** `base` is the workload that it extends. `module` is its path, unless a system's definition holds it. */
export function workloadFrom(definition: WorkloadDefinition, base: Workload | null, module?: string): Workload {
  const { name, operations = {}, client, setup, teardown, minConcurrency, operatesOn } = definition;
  const own = Object.keys(operations);
  refuseGaps(definition, base);
  const call = templatesOf(own);
  const declared = declaring(operatesOn === undefined ? operations : withOwnCopies(operations));
  const hasParts = (client ?? setup ?? teardown) !== undefined;
  const checkers = checkersOf(definition, base);
  const optionsOf = ({ nodes, concurrency, settings }: WorkloadOptions, inherited: Generator = nothing) => {
    return { call, nodes, concurrency, settings: settingsOf(definition, settings), base: inherited };
  };
  // The calls of an extended workload are checked by its own client.
  const checked = (generator: Generator): Generator => (base === null ? onlyOf(own, name, generator) : generator);
  const [first] = checkers(0);
  const hasOwnVerdict = base === null && operatesOn === undefined;
  return {
    ...(base === null ? { refusals: [], ...declared } : extended(base, declared, definition)),
    name,
    description: definition.description ?? base?.description ?? `calls ${own.join(', ')}`,
    ...(hasOwnVerdict && { ignoresConsistency: true }),
    ...(base === null &&
      first === undefined && {
        defaultConsistency: [operatesOn === 'transactions' ? 'strict-serializable' : 'linearizable'],
      }),
    needs: [...(base?.needs ?? []), ...own],
    settingNames: Object.keys(definition.settings ?? {}),
    ...omitUndefined({ minConcurrency, operatesOn }),
    ownClient: {
      name,
      operations: own,
      hasParts,
      hasTeardown: teardown !== undefined,
      replacesClient: client !== undefined && base === null,
      ...omitUndefined({ extended: base?.name, module: hasParts ? module : undefined }),
    },
    ...readsOf(definition, base, call),
    generator(options) {
      const inherited = base?.generator(options) ?? nothing;
      return definition.generator ? checked(lift(definition.generator(optionsOf(options, inherited)))) : inherited;
    },
    finalGenerator(options, keys) {
      const inherited = base?.finalGenerator(options, keys) ?? nothing;
      if (definition.finalGenerator === undefined) return inherited;
      return checked(lift(definition.finalGenerator(optionsOf(options, inherited), keys)));
    },
    promise: base?.promise ?? (first === undefined ? linearizableKeys : passes(first)),
    checkers,
  };
}

/** With `operatesOn`, the nodes may have to converge, which only their own copies can show. */
function withOwnCopies(operations: Operations): OperationDeclarations {
  const { read } = operations;
  return read?.kind === 'read' && !('final' in operations)
    ? { ...operations, read: { ...read, readsOwnCopy: true } }
    : operations;
}

function refuseGaps(definition: WorkloadDefinition, base: Workload | null): void {
  const { name, operations = {}, generator, model, operatesOn, checkers = {} } = definition;
  const refuse = (why: string): never => {
    throw new UsageError(`the workload ${name} ${why}`);
  };
  if (base !== null) {
    const inherited = [...(base.needs ?? []), ...(base.updates ?? []), ...(base.conditionalUpdates ?? [])];
    const taken = Object.keys(operations).find((operation) => inherited.includes(operation));
    if (taken !== undefined) refuse(`declares "${taken}", which is an operation of ${base.name}: choose another name`);
  } else if (Object.keys(operations).length === 0) refuse('needs "operations", or "extends"');
  if (Object.keys(operations).length > 0 && generator === undefined && (base === null || !definition.finalGenerator))
    refuse('needs a "generator" that calls its operations');
  if (definition.modelSeesInherited === true && (base === null || model === undefined))
    refuse('has "modelSeesInherited", which needs "extends" and a "model"');
  if (base === null && (model ?? operatesOn) === undefined && Object.keys(checkers).length === 0)
    refuse('checks nothing: give it a "model" or "checkers"');
}

/** Throws a UsageError for a value of another type than its default. */
export function settingsOf({ name, settings: defaults = {} }: WorkloadDefinition, given: Settings = {}): Settings {
  const settings = settingsOfWorkload(defaults, unwatched(given));
  for (const [setting, example] of Object.entries(defaults)) {
    const value = settings[setting] ?? null;
    if (example !== null && (typeof value !== typeof example || value === null))
      throw new UsageError(
        `the setting ${setting} of the workload ${name} takes values such as ${formatValue(example)}, not ${formatValue(value)}`,
      );
  }
  return settingsOfWorkload(defaults, given);
}

const templatesOf = (names: readonly string[]): CallTemplates<Operations> =>
  Object.fromEntries(
    names.map((f) => [
      f,
      ({ key, input = null, ...others }: { readonly key?: string; readonly input?: unknown } = {}) => {
        const [other] = Object.keys(others);
        if (other !== undefined) throw new UsageError(`call.${f} takes "key" and "input", and not "${other}"`);
        return { f, value: input as Json, ...omitUndefined({ key }) };
      },
    ]),
  );

/** A call that nothing is known about could only be skipped, or judged by a guess. */
const onlyOf = (names: readonly string[], workload: string, generator: Generator): Generator =>
  map((operation) => {
    if (operation.type !== 'invoke' || names.includes(operation.f)) return operation;
    throw unknownName(`operation of the workload ${workload}`, operation.f, names);
  }, generator);

/** The fields of the extended workload, for its operations and the new ones. */
function extended(base: Workload, own: ReturnType<typeof declaring>, { generator }: WorkloadDefinition): Workload {
  // These let Clew skip, repeat and rename calls.
  const {
    reads: _reads,
    contention: _contention,
    finalConflicts: _conflicts,
    maintenance: _maintenance,
    ...plain
  } = base;
  return {
    ...(generator === undefined ? base : plain),
    onRequest: false,
    extended: base.name,
    declaredOperations: { ...(base.declaredOperations ?? plainDeclarations), ...own.declaredOperations },
    ...(base.updates && { updates: [...base.updates, ...(own.updates ?? [])] }),
    conditionalUpdates: [...(base.conditionalUpdates ?? []), ...(own.conditionalUpdates ?? [])],
    open(cluster, node, process) {
      const inherited = base.open(cluster, node, process);
      if (Object.keys(own.declaredOperations).length === 0) return inherited;
      const added = own.open(cluster, node, process);
      return {
        ...inherited,
        invoke: (operation) =>
          (declarationOf(own.declaredOperations, operation.f) ? added : inherited).invoke(operation),
        close() {
          inherited.close();
          added.close();
        },
      };
    },
  };
}

function readsOf(
  { operations, independentCalls }: WorkloadDefinition,
  base: Workload | null,
  call: CallTemplates<Operations>,
): Pick<Workload, 'reads'> {
  if (independentCalls === undefined) return {};
  return {
    reads: {
      isRead: (one) => declarationOf(operations, one.f)?.kind === 'read' || base?.reads?.isRead(one) === true,
      of(key) {
        const { f, value = null, key: own } = independentCalls.readOf(call, key) ?? {};
        return f === undefined ? null : { f, value, ...omitUndefined({ key: own }) };
      },
      // Nothing says that the checkers can judge a part of a run.
      needsFinalReads: true,
    },
  };
}

function checkersOf(definition: WorkloadDefinition, base: Workload | null): Workload['checkers'] {
  const { name, model, operations = {}, checkers = {} } = definition;
  const own = Object.keys(operations);
  const ofBase = (checker: Checker): Checker => (own.length === 0 ? checker : seeing((f) => !own.includes(f), checker));
  const seesAll = base === null || own.length === 0 || definition.modelSeesInherited === true;
  const ofOwn = (checker: Checker): Checker => (seesAll ? checker : seeing((f) => own.includes(f), checker));
  // Without `reading`, Clew would try whether the model expects the names of its bundled operations.
  const named = model && ({ ...boundFieldsOf(model), name, reading: 'written' } as unknown as Model<unknown>);
  return (budgetMs, tests, given) => {
    const settings = settingsOf(definition, given);
    // The model is what the user has asked for, whatever the system's definition promises.
    const { holdsIf: _holdsIf, ...ofModel } = named ? linearizable(named, { budgetMs }) : {};
    return [
      ...(base?.checkers(budgetMs, tests, given).map(ofBase) ?? []),
      ...(named ? [ofOwn(ofModel as Checker)] : []),
      ...Object.entries(checkers).map(([title, checker]) =>
        typeof checker === 'function'
          ? needingEvidence(checkerOfCalls(title, checker, definition, settings))
          : { ...needingEvidence(checker), name: title },
      ),
    ];
  };
}

/** Hides the other calls as operations of the nemesis, so that findings keep their indices. */
function seeing(isShown: (f: string) => boolean, checker: Checker): Checker {
  const hidden = <One extends History[number]>(operation: One): One =>
    isShown(operation.f) || operation.process === 'nemesis'
      ? operation
      : { ...operation, process: 'nemesis', f: 'other', type: operation.type === 'invoke' ? 'invoke' : 'info' };
  const { watch: _watch, ofLess, ...rest } = checker;
  return {
    ...rest,
    check: (history) => checkWith(checker, history.map(hidden)),
    ...(ofLess && { ofLess: (promise) => seeing(isShown, ofLess(promise)) }),
  };
}

/** A minimal run lists every fault command under the kind `command`. */
const faultsIn = (history: History): readonly FaultSpan[] =>
  nemesisRecord(history).faults.map(({ kind, done, fromNs, overNs }) => {
    const command = kind === 'command' ? fieldsOf(done)['name'] : undefined;
    return { name: typeof command === 'string' ? command : baseName(kind), start: fromNs, end: overNs };
  });

function checkerOfCalls(
  name: string,
  check: CallChecker<Operations, Settings>,
  { operations, extends: base }: WorkloadDefinition,
  settings: Settings,
): Checker {
  return {
    name,
    check(history): Verdict & { readonly findings?: readonly Finding[] } {
      const allCalls = pairs(history).map(callOf);
      const calls =
        base === undefined || operations === undefined
          ? allCalls
          : allCalls.filter(({ f }) => Object.hasOwn(operations, f));
      const found = check(calls, { history, allCalls, faults: faultsIn(history), settings });
      if (!Array.isArray(found)) return found as Verdict;
      const findings = (found as readonly WrongCall[]).map(({ reason, call, others = [] }) => {
        return { kind: 'violation', reason, operation: call.index, others: others.map(({ index }) => index) };
      });
      if (findings[0] !== undefined)
        return { valid: false, reason: findings[0].reason, findings: listedFindings(findings, findingsMax) };
      if (calls.every(({ outcome }) => outcome !== 'ok')) return notChecked('no call succeeded');
      return { valid: true };
    },
  };
}
