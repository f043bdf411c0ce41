/**
 * Selects the calls that must have a valid order, according to the definition's `holds`. Each weaker guarantee is the
 * same search with some responses ignored.
 */

import type { AnyPromises } from '../../definitions/operations/promises.ts';
import type { History } from '../../history/operation.ts';
import { callsByKey, lastRoundsOf, type ClientCall } from './client-calls.ts';
import { idsAnywhere, type Id } from './ids.ts';
import type { TimedCall } from './done.ts';

/** Calls on one object that must have a valid order together. */
export interface View {
  readonly key: string | null;
  readonly calls: readonly ClientCall[];
  /** The user whose view this is; null if it is shared by all. */
  readonly user: string | null;
  /** Its only checked reads are taken for the settled state. */
  readonly hasOnlyFinalReads?: true;
}

/** Makes the call optional, and ignores its response. */
export const unknown = <One extends TimedCall>(call: One): One => ({
  ...call,
  response: undefined,
  ids: undefined,
  to: Infinity,
});

/** The same, but keeps the ids in the response, since other calls may use them. */
export function withOnlyIds<One extends TimedCall>(call: One): One {
  const { response } = call;
  const ids = response !== undefined && 'answer' in response ? response.answer : call.ids;
  return { ...call, response: undefined, ids, to: Infinity };
}

/**
 * Returns a test for calls that see the final state: those in the last round of final reads or, if there were no
 * rounds, those invoked after the last heal.
 */
function atTheEnd(history: History): (key: string | null, call: ClientCall) => boolean {
  const rounds = lastRoundsOf(history);
  if (rounds.size > 0) return (key, { round }) => round !== undefined && round === rounds.get(key ?? '');
  const healed = history.findLast(({ process, f }) => process === 'nemesis' && f === 'heal')?.index ?? history.length;
  return (_key, { from }) => from > healed;
}

/** Marks the arguments that may be ids from ignored responses. `all` still has those responses. */
function withNames(calls: readonly ClientCall[], all: readonly ClientCall[]): readonly ClientCall[] {
  const idsOf = (some: readonly ClientCall[]): ReadonlySet<Id> =>
    idsAnywhere(
      some.flatMap((call) => (call.response !== undefined && 'answer' in call.response ? [call.response.answer] : [])),
    );
  const forgotten = new Set(idsOf(all));
  for (const id of idsOf(calls)) forgotten.delete(id);
  if (forgotten.size === 0) return calls;
  return calls.map((call) => {
    const names = [...idsAnywhere(call.args)].filter((name) => forgotten.has(name));
    return names.length === 0 ? call : { ...call, names };
  });
}

/** `changes`: whether an operation ever changes anything. */
export function viewsOf(
  history: History,
  { holds, operations }: Pick<AnyPromises, 'holds' | 'operations'>,
  changes: (f: string) => boolean,
): readonly View[] {
  const isLast = atTheEnd(history);
  return [...callsByKey(history)].flatMap(([key, ofKey]): readonly View[] => {
    const calls = ofKey.flatMap((call) => {
      return operations[call.f]?.mayHappenAgain === true ? [call, unknown(call)] : [call];
    });
    const view = (user: string | null, isChecked: (call: ClientCall) => boolean): View => {
      const left = calls.map((call) => (isChecked(call) ? call : changes(call.f) ? withOnlyIds(call) : unknown(call)));
      return { key, user, calls: withNames(left, ofKey) };
    };
    if (holds === 'own changes') {
      const users = new Set(ofKey.map(({ user }) => user));
      return [...users].map((user) => view(user, (call) => call.user === user));
    }
    if (holds === 'in the end')
      return [{ ...view(null, (call) => changes(call.f) || isLast(key, call)), hasOnlyFinalReads: true }];
    return [view(null, () => true)];
  });
}
