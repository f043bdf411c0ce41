/**
 * The CRDT checker: the state that a replica returns must follow, by the type's definition, from the updates that the
 * replica has seen.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `read` | | `{ seen, state }`, as for `strong-eventual` |
 * | any update | `{ id, … }` | the same, with the update |
 *
 * Keys begin with the name of their type: `or-set:3`. If reads return only the state, `plain-reads.ts` judges them.
 */

import { reportedState, type ReportedState } from '../../../checkers/eventual/strong-eventual.ts';
import {
  definitions,
  disordered,
  textBefore,
  type MadeUpdate,
  type MadeUpdates,
} from '../../../checkers/eventual/data-types.ts';
import {
  idOf,
  indexOf,
  isOk,
  readerOf,
  type DataKind,
  type Finding,
  type Id,
} from '../../../checkers/data/data-checker.ts';
import { fieldsOf, isList, listOf, formatValue, type Json } from '../../core/json.ts';
import type { Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { crdtPicture } from './picture.ts';
import { acknowledgedUpdates } from '../../../checkers/data/results.ts';
import { checkPlainReads, runFactsOf, type RunFacts } from '../../../checkers/eventual/plain-reads.ts';
import { isConnectionChange, replicatedTypeOf } from '../../history/data-types.ts';
import type { AnyHistory } from '../../history/compact-history.ts';
import { crdtOperations, crdtShapes } from './shapes.ts';

/** How many of the latest updates that a replica had seen are cited as evidence. */
const provingMost = 8;

interface Answer extends ReportedState {
  readonly pair: Pair;
}

const typeOf = ({ invocation: { key = '' } }: Pair): string => key.slice(0, key.indexOf(':'));

function answersOf(operations: readonly Pair[]): readonly Answer[] {
  const answers: Answer[] = [];
  for (const pair of operations) {
    const reported = reportedBy(pair);
    if (reported !== null) answers.push({ pair, seen: reported.seen, state: reported.state });
  }
  return answers;
}

const reportedBy = (pair: Pair): ReportedState | null =>
  isOk(pair) ? reportedState(pair.completion?.value ?? null) : null;

/** All updates that may have happened. For one without a response, it is unknown what its replica had seen. */
function updatesOf(operations: readonly Pair[]): MadeUpdates {
  const updates = new Map<Id, MadeUpdate>();
  for (const pair of operations) {
    const { f, value } = pair.invocation;
    if (f === 'read') continue;
    const fields = fieldsOf(value);
    const id = idOf(fields['id'] ?? null);
    const reported = reportedBy(pair);
    const knew = reported && new Set(reported.seen.map(idOf));
    knew?.delete(id);
    updates.set(id, { f, fields, knew, state: reported?.state ?? null });
  }
  return updates;
}

/** Whether an insert's own response shows the piece somewhere other than the requested position. */
function misplaced({ pair, state }: Answer): boolean {
  const { f, value } = pair.invocation;
  const { at, text } = fieldsOf(value);
  return f === 'insert' && typeof at === 'number' && isList(state) && state[Math.min(at, state.length - 1)] !== text;
}

/** For each response, the text whose order it shows. That of a delete includes the removed piece; false if none fits. */
function textsOf(updates: MadeUpdates, answers: readonly Answer[]): readonly Json[] {
  return answers.map(({ pair: { invocation }, state }) => {
    const update = invocation.f === 'delete' ? updates.get(idOf(fieldsOf(invocation.value)['id'] ?? null)) : undefined;
    return (update && textBefore(update, updates)) ?? listOf(state);
  });
}

/**
 * Returns a judge of reported states: true if the state follows from its updates, otherwise a clause with the expected
 * state. Null if the type's definition can't decide.
 */
function checkOf(operations: readonly Pair[], updates: MadeUpdates): (answer: ReportedState) => string | true | null {
  const [first] = operations;
  const define = definitions[first === undefined ? '' : typeOf(first)];
  return (answer) => {
    const seen = new Map<Id, MadeUpdate>();
    for (const id of answer.seen) {
      const update = updates.get(idOf(id));
      if (update !== undefined) seen.set(idOf(id), update);
    }
    const right = define?.(seen, answer.state) ?? null;
    if (right === null || right === true) return right;
    return `the ${count(seen.size, 'update')} that it has seen ${seen.size === 1 ? 'gives' : 'give'} ${right}`;
  };
}

const lacksId = ({ invocation: { f, value } }: Pair): boolean =>
  f !== 'read' && fieldsOf(value)['id'] === undefined && crdtOperations.includes(f);

const isPlainRead = (pair: Pair): boolean => pair.invocation.f === 'read' && isOk(pair) && reportedBy(pair) === null;

/** By history, and its length: a history that is checked during its run grows. */
const knownFacts = new WeakMap<AnyHistory, RunFacts & { readonly length: number }>();

function factsOf(history: AnyHistory): RunFacts {
  const known = knownFacts.get(history);
  const facts = known?.length === history.length ? known : { ...runFactsOf(history), length: history.length };
  knownFacts.set(history, facts);
  return facts;
}

export const crdtKind: DataKind<'answers' | 'undecided', { mayLose: boolean }> = {
  description: 'replicated data types whose state does not follow from the updates that the replica has seen',
  operations: crdtOperations,
  knows: isConnectionChange,
  options: { mayLose: false },
  ...acknowledgedUpdates(
    ({ invocation: { f }, completion }) =>
      f !== 'read' &&
      !(f === 'delete' && typeof completion?.value === 'string') &&
      reportedState(completion?.value ?? null) === null,
  ),
  ...crdtShapes,
  examine(operations, { mayLose }, _healthyFromNs, history) {
    const [first] = operations;
    const type = first === undefined ? '' : typeOf(first);
    const define = definitions[type];
    const answers = answersOf(operations);
    const named = replicatedTypeOf(first?.invocation.key ?? '');
    const hasPlainReads = operations.some(isPlainRead);
    if (named !== undefined && define !== undefined && hasPlainReads && answers.length === 0) {
      const { reads, ...found } = checkPlainReads(named, operations, factsOf(history), mayLose);
      return { ...found, counts: { answers: reads, undecided: 0 } };
    }
    const updates = updatesOf(operations);
    if (answers.length > 0 && operations.some(lacksId)) {
      const doubt = 'some responses are { seen, state }, so every update needs an id, as in { id, element }';
      return { findings: [], doubt, counts: { answers: 0, undecided: answers.length } };
    }
    const check = checkOf(operations, updates);
    const findings: Finding[] = [];
    const indices = new Map(
      operations.map((pair) => [idOf(fieldsOf(pair.invocation.value)['id'] ?? null), indexOf(pair)]),
    );
    const add = (kind: string, { pair, state, seen }: Answer, why: string): void => {
      const reason = `${readerOf(pair)} has the state ${formatValue(state)}, ${why}`;
      const others = seen.flatMap((id) => indices.get(idOf(id)) ?? []).filter((index) => index !== indexOf(pair));
      findings.push({
        kind,
        reason,
        operation: indexOf(pair),
        others: others.sort((a, b) => a - b).slice(-provingMost),
      });
    };
    let undecided = 0;
    for (const answer of define === undefined ? [] : answers) {
      const right = check(answer);
      if (right === null) undecided++;
      else if (right !== true) add('state', answer, `and ${right}`);
      if (type === 'text' && misplaced(answer))
        add('place', answer, 'and the text that it inserted is at the wrong position');
    }
    if (type === 'text') {
      const texts = textsOf(updates, answers);
      const wrongDelete = answers[texts.indexOf(false)];
      if (wrongDelete !== undefined) add('place', wrongDelete, 'and its delete removed too few or too many pieces');
      const torn = answers[disordered(answers.map(({ state }) => state))];
      const shifted = answers[disordered(texts)];
      if (torn !== undefined) add('order', torn, 'and earlier responses had its pieces in a different order');
      else if (shifted !== undefined)
        add('place', shifted, 'which shows that a delete removed a piece at the wrong position');
    }
    const doubt =
      hasPlainReads && answers.length > 0 ? 'some responses are { seen, state }, so every read has to be' : null;
    return { findings, doubt, counts: { answers: define === undefined ? 0 : answers.length - undecided, undecided } };
  },
  checkOfReads(operations) {
    const check = checkOf(operations, updatesOf(operations));
    return (answer: Json) => {
      const reported = reportedState(answer);
      const right = reported === null ? null : check(reported);
      return right === true ? null : right;
    };
  },
  tested: 'answers',
  untested: 'no response had the state of a known type',
  summary: ({ answers }) => `${count(answers, 'response')} had a state that the rule of their data type allows.`,
  picture: crdtPicture,
};
