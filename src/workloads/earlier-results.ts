/**
 * The completion of a server's update has its result. A checker that takes it for the argument may fail a correct server,
 * or pass one that loses data, and still object to other wrong histories. Such a checker gives no verdict.
 */

import { copyOf } from '../../checkers/names.ts';
import { takesCompact, type Checker, type Verdict, type Watcher } from '../../checkers/verdict.ts';
import { attempt } from '../core/errors.ts';
import { listed } from '../history/format.ts';
import type { History, Json, Operation } from '../history/operation.ts';
import { pairs } from '../history/pairs.ts';
import { hasOwnResult, shifted, withoutEffect, withReplaced, type CompletedPair } from './alterations.ts';
import type { Workload } from './workload.ts';

type Completions = 'arguments' | 'results';

const earlierNames = ['write', 'append', 'cas', 'add', 'broadcast', 'increment', 'enqueue', 'transfer'];

/** An acknowledged update that had its argument in its completion up to 0.9.0. */
type Update = CompletedPair;

const updatesIn = (history: History): readonly Update[] =>
  pairs(history).flatMap(({ invocation, completion }) =>
    earlierNames.includes(invocation.f) && completion?.type === 'ok' ? { invocation, completion } : [],
  );

const withArguments = (history: History, change = (value: Json): Json => value): History =>
  withReplaced(
    history,
    updatesIn(history).map(({ invocation, completion }) => ({ ...completion, value: change(invocation.value) })),
  );

/** The function `check` has this mark, so a copy of the checker keeps it. */
const needsNoResults = Symbol('needs no results');

/** Marks a bundled checker of data, which would warn of each result that it does not know. */
export function needingNoResults<Marked extends Checker>(checker: Marked): Marked {
  Object.assign(checker.check, { [needsNoResults]: true });
  return checker;
}

/** `stated` is the workload's field `completions`. */
export function withExpectedCompletions(checker: Checker, stated: Workload['completions']): Checker {
  if (needsNoResults in checker.check)
    return { ...copyOf(checker), check: (history) => checker.check(withArguments(history)) };
  // Bundled models take the arguments from the invocations.
  if (stated !== undefined || takesCompact(checker)) return checker;
  const copy = copyOf(checker);
  const { watch } = copy;
  return {
    ...copy,
    check: (history) => checkResults(copy, history),
    ...(watch && { watch: (...options) => untilOwnResult(watch(...options)) }),
  };
}

/** A violation that a watcher reports is final, so it must not rest on a history that the checker may not expect. */
function untilOwnResult(watcher: Watcher): Watcher {
  const pending = new Map<Operation['process'], Operation>();
  let isStopped = false;
  return {
    record(operation) {
      const invocation = pending.get(operation.process);
      if (operation.type === 'invoke') pending.set(operation.process, operation);
      else if (operation.type === 'ok' && invocation !== undefined && earlierNames.includes(operation.f))
        isStopped ||= hasOwnResult({ invocation, completion: operation });
      if (!isStopped) watcher.record(operation);
    },
    violation: () => watcher.violation(),
  };
}

/** The verdict on the history as it is, unless that rests on taking results for arguments. */
function checkResults(checker: Checker, history: History): Verdict {
  const changed = updatesIn(history).filter(hasOwnResult);
  if (changed.length === 0) return checker.check(history);
  const histories = { results: history, arguments: withArguments(history) };
  const verdicts = { results: verdictOn(checker, history), arguments: verdictOn(checker, histories.arguments) };
  const { results, arguments: other } = verdicts;
  const isSame = results?.valid === other?.valid;
  // If the checker has thrown, it does so again.
  if ((isSame && results?.reason === other?.reason) || expectedBy(checker, histories, verdicts) === 'results')
    return results ?? checker.check(history);

  const names = listed([...new Set(changed.map(({ invocation }) => `"${invocation.f}"`))]);
  const reason = `the checker ${checker.name} takes the argument of ${names} from the completion, which has the result`;
  const step = `Read the argument from the invocation. If the checker does mean the result, write "completions: 'results'" in the workload.`;
  return isSame && results !== null
    ? { ...results, advice: `This reason may be wrong, since ${reason}. ${step}` }
    : { valid: 'unknown', reason, advice: step };
}

/** Null if the checker throws. */
const verdictOn = (checker: Checker, history: History): Verdict | null =>
  attempt<Verdict | null>(() => checker.check(history), null);

/** The verdicts alone can't tell, since either history may pass or fail for the wrong reason. */
function expectedBy(
  checker: Checker,
  histories: Readonly<Record<Completions, History>>,
  verdicts: Readonly<Record<Completions, Verdict | null>>,
): Completions {
  if (verdicts.results === null) return 'arguments';
  if (verdicts.arguments === null) return 'results';
  const notices = (which: Completions): boolean => noticesLoss(checker, histories[which], verdicts[which]);
  const [inResults, inArguments] = [notices('results'), notices('arguments')];
  if (inResults !== inArguments) return inResults ? 'results' : 'arguments';
  if (verdicts.results.valid === true || verdicts.arguments.valid !== true) return 'results';
  // One that wants results, for example distinct ones, can't tell the arguments from other values.
  return verdictOn(checker, withArguments(histories.results, shifted))?.valid === true ? 'results' : 'arguments';
}

/** How many of the last updates are dropped, one at a time. Nothing later has overwritten most of those. */
const dropsMax = 6;

/** Whether the checker passes the history, and fails it once an acknowledged update has had no effect. */
function noticesLoss(checker: Checker, history: History, verdict: Verdict | null): boolean {
  const updates = updatesIn(history);
  for (let end = updates.length; end > Math.max(0, updates.length - dropsMax); end--) {
    const kept = updates.slice(Math.max(0, end - 2), end);
    // The history may fail because other updates are really lost.
    for (const passing of verdict?.valid === true ? [history] : withoutOthers(history, updates, kept)) {
      const valid = passing === history || verdictOn(checker, passing)?.valid;
      // Each further try might use up the checker's time again.
      if (valid === 'unknown') return false;
      if (valid !== true) continue;
      if (verdictOn(checker, withoutEffect(passing, kept.at(-1) as Update, updates))?.valid === false) return true;
      break;
    }
  }
  return false;
}

/**
 * Histories in which only the `kept` updates were acknowledged. In the second, the calls at other keys have unknown outcomes too,
 * for a checker that allows only acknowledged values in reads.
 */
function withoutOthers(history: History, updates: readonly Update[], kept: readonly Update[]): readonly History[] {
  const keys = kept.map(({ invocation }) => invocation.key);
  const elsewhere = pairs(history).flatMap(({ invocation, completion }) =>
    completion?.type === 'ok' && !keys.includes(invocation.key) ? { invocation, completion } : [],
  );
  const withUnknown = (calls: readonly Update[]): History =>
    withReplaced(
      history,
      calls.map(({ invocation, completion }) => ({ ...completion, type: 'info', value: invocation.value })),
    );
  const others = updates.filter((update) => !kept.includes(update));
  return [withUnknown(others), withUnknown([...others, ...elsewhere])];
}
