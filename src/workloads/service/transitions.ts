/**
 * Computes and memoises the model's state transitions. It runs the model's method once for each combination
 * of its `oneOf` choices, and keeps the outcomes that match the client's response.
 */

import { isRefusal } from '../../definitions/operations/promises.ts';
import type { CallResponse } from '../../definitions/operations/client.ts';
import { whileChoosing, type Choosing } from '../../definitions/operations/helpers.ts';
import { canonical, type Json } from '../../core/json.ts';
import { callText } from './call-text.ts';
import { distanceTo } from './distance.ts';
import { idsReturnedBy, markOf, waysToRead, type Id, type Ids } from './ids.ts';
import { answerText } from './describe.ts';
import { isSame, marksOf, objectsOf, type Objects, type Part } from './objects.ts';
import { checkThrown, isAsync, isUnsteady, withoutRandomness } from './usable.ts';
import { isPart } from './values.ts';

/** A call as the model sees it. */
export interface Call {
  readonly f: string;
  readonly args: readonly Json[];
  /** The client's response. Undefined if it is unknown, or need not match. */
  readonly response?: CallResponse | undefined;
  /** A response of which only the ids must match. */
  readonly ids?: Json | undefined;
  /** Ids among the arguments that may come from responses which the check ignores. */
  readonly names?: readonly Id[] | undefined;
  /** Whether to record what the model returned. */
  readonly needsAnswer?: boolean | undefined;
}

/** A reachable state of the model. States are interned: equal states are one object. */
export interface State {
  readonly number: number;
  readonly root: Part;
  /** Whether no object in it is reachable by two paths. */
  readonly isTree: boolean;
  /** An upper bound on the number of generated ids that no client has seen. */
  readonly marks: number;
  /** Memoised transitions, by `kindOf` the call. */
  readonly transitions: Map<number, readonly Transition[]>;
  readonly distances: Map<number, number>;
}

export interface Transition {
  readonly state: State;
  /** Whether the model changed its state, as opposed to only having ids bound. */
  readonly changes: boolean;
  /** The ids that this call first revealed to clients. */
  readonly ids: readonly Id[];
  readonly answer?: string;
}

export interface TransitionTable {
  readonly init: State;
  /** A number that is equal for calls which are identical to the model. */
  kindOf(call: Call): number;
  /** All possible transitions; none if the model could not have given this response. Call it only within `inModelEnvironment`. */
  of(state: State, call: Call, kind?: number): readonly Transition[];
  /** The distance between the model's result in this state and the client's response. */
  distance(state: State, call: Call, kind: number): number;
  /** Whether any states that differ in insertion order have been merged. */
  isRelaxed(): boolean;
  /** The number of memoised calls. */
  size(): number;
}

interface Answer {
  readonly answer: unknown;
  readonly isRefused: boolean;
}

const noIds: Ids = new Map();

/** Runs `work` in the environment that the model needs: scripted choices, and no randomness or clocks. */
export const inModelEnvironment = <Result>(table: TransitionTable, work: () => Result): Result =>
  withoutRandomness(() => whileChoosing((table as TransitionTable & { readonly choices: Choosing }).choices, work));

/**
 * `relaxed`: states that differ only in the insertion order of fields, maps and sets are equal. `checks` counts how
 * often each operation was checked for determinism.
 */
export function transitionTable(object: object, relaxed: boolean, checks = new Map<string, number>()): TransitionTable {
  const objects = objectsOf(relaxed);
  const states = knownStates(objects, relaxed);
  const choices = script();
  let size = 0;

  /** Mutates the object. The caller must roll it back with `objects.settled`. */
  const called = (state: State, { f, args }: Call, path: readonly number[]): Answer => {
    choices.begin(path, state.marks);
    const { object: on } = state.root;
    try {
      const method = Reflect.get(on, f) as (...given: readonly unknown[]) => unknown;
      const given = args.some(isPart) ? structuredClone(args) : args;
      const answer = method.apply(on, given as unknown[]);
      if (answer instanceof Promise) {
        answer.catch(() => undefined);
        throw isAsync(f);
      }
      return { answer, isRefused: false };
    } catch (thrown) {
      checkThrown(thrown, callText(f, args), () => {
        objects.settled(state.root, false);
        choices.begin(path, state.marks);
        Reflect.apply(Reflect.get(on, f) as () => unknown, on, args);
      });
      const { status, message } = thrown as { readonly status?: unknown; readonly message?: unknown };
      return { answer: { refused: typeof status === 'number' ? status : String(message ?? thrown) }, isRefused: true };
    }
  };

  /** Runs the first few calls of each operation twice, to check that the model is deterministic. */
  const checkDeterminism = (state: State, call: Call): void => {
    const times = checks.get(call.f) ?? 0;
    if (times >= 3) return;
    checks.set(call.f, times + 1);
    const [one, other] = [0, 1].map(() => {
      const { answer } = called(state, call, []);
      const text = answerText(answer);
      return { text, after: objects.settled(state.root, true) };
    });
    if (one?.text !== other?.text || (one && other && !isSame(one.after, other.after, false, false)))
      throw isUnsteady(callText(call.f, call.args));
  };

  const play = (state: State, call: Call): readonly Transition[] => {
    size++;
    checkDeterminism(state, call);
    const all: Transition[] = [];
    const paths: (readonly number[])[] = [[]];
    for (let path = paths.pop(); path !== undefined; path = paths.pop()) {
      const { answer, isRefused } = called(state, call, path);
      paths.push(...choices.others());
      const ways = waysOf(call, answer, isRefused);
      const text = call.needsAnswer === true ? { answer: answerText(answer) } : {};
      const after = objects.settled(state.root, ways.length > 0);
      for (const ids of ways) {
        const named = ids.size > 0 ? objects.withIds(after, ids) : after;
        const next = named === state.root ? state : states.of(named, unknownIds(state.marks, choices.marks(), ids));
        all.push({
          state: next,
          changes: ids.size > 0 ? after !== state.root : next !== state,
          ids: [...ids.values()],
          ...text,
        });
      }
    }
    return all;
  };

  /** Like `play`, but an argument may also be an id that was generated by a call whose response is unknown. */
  const playNamed = (state: State, call: Call, names: readonly Id[]): readonly Transition[] => {
    const [name, ...others] = names;
    if (name === undefined || !state.root.hasMarks) return play(state, call);
    const named = marksOf(state.root).flatMap((mark) => {
      const known = states.of(objects.withIds(state.root, new Map([[mark, name]])), state.marks);
      return playNamed(known, call, others).map((transition) => ({ ...transition, ids: [name, ...transition.ids] }));
    });
    return [...playNamed(state, call, others), ...named];
  };

  const init = states.of(objects.adopted(object), 0);
  const table: TransitionTable & { readonly choices: Choosing } = {
    init,
    choices,
    kindOf: kindsOfCalls(),
    of(state, call, kind = table.kindOf(call)) {
      return state.transitions.getOrInsertComputed(kind, () => playNamed(state, call, call.names ?? []));
    },
    distance(state, call, kind) {
      let known = state.distances.get(kind);
      if (known === undefined) {
        const { answer, isRefused } = called(state, call, []);
        known = call.response === undefined ? 0 : distanceTo(call.response, answer, isRefused);
        objects.settled(state.root, false);
        state.distances.set(kind, known);
      }
      return known;
    },
    isRelaxed: states.isRelaxed,
    size: () => size,
  };
  return table;
}

/** Numbers calls so that those identical to the model get the same number. */
function kindsOfCalls(): TransitionTable['kindOf'] {
  const kinds = new Map<string, number>();
  return ({ f, args, response, ids, names, needsAnswer = false }) => {
    const text = canonical([f, args, response ?? null, ids ?? null, names ?? null, needsAnswer] as Json);
    return kinds.getOrInsertComputed(text, () => kinds.size);
  };
}

/** The new upper bound on unbound marks: the latest marks don't count if they are already bound. */
function unknownIds(before: number, made: number, ids: Ids): number {
  while (made > before && ids.has(markOf(made))) made--;
  return made;
}

/** The id bindings under which the model's result matches the response; empty if it can't match. */
function waysOf({ response, ids }: Call, answer: unknown, isRefused: boolean): readonly Ids[] {
  if (response === undefined) return [ids === undefined || isRefused ? noIds : idsReturnedBy(answer, ids)];
  if (!isRefusal(response)) return isRefused ? [] : waysToRead(answer, response.answer);
  if (!isRefused) return [];
  // Statuses must match; error messages need not.
  const { refused } = answer as { readonly refused: Json };
  const isOther = typeof refused === 'number' && typeof response.refused === 'number' && refused !== response.refused;
  return isOther ? [] : [noIds];
}

/** Interns states by their contents. */
function knownStates(objects: Objects, relaxed: boolean) {
  const byHash = new Map<number, State[]>();
  let count = 0;
  let isRelaxed = false;
  return {
    isRelaxed: () => isRelaxed,
    of(root: Part, marks: number): State {
      const isTree = objects.isTree(root);
      const alike = byHash.get(root.hash) ?? [];
      if (alike.length === 0) byHash.set(root.hash, alike);
      const known = alike.find((other) => other.isTree === isTree && isSame(other.root, root, relaxed, isTree));
      if (known !== undefined) {
        if (relaxed && !isRelaxed) isRelaxed = !isSame(known.root, root, false, isTree);
        return known;
      }
      const state: State = { number: count++, root, isTree, marks, transitions: new Map(), distances: new Map() };
      alike.push(state);
      return state;
    },
  };
}

/** Supplies the model's choices from a given path, so that all paths can be enumerated. */
function script() {
  let path: readonly number[] = [];
  let made = 0;
  /** For each choice so far: the index taken, and the number of alternatives. */
  let taken: { readonly at: number; readonly of: number }[] = [];
  return {
    begin(along: readonly number[], marks: number): void {
      path = along;
      made = marks;
      taken = [];
    },
    newId: () => markOf(++made),
    oneOf(all: readonly unknown[]): unknown {
      const at = path[taken.length] ?? 0;
      taken.push({ at, of: all.length });
      return all[at];
    },
    marks: () => made,
    /** The unexplored paths that branch off after the prescribed prefix. */
    others(): readonly (readonly number[])[] {
      return taken.flatMap(({ of }, i) => {
        if (i < path.length) return [];
        const before = taken.slice(0, i).map(({ at }) => at);
        return Array.from({ length: Math.max(0, of - 1) }, (_, other) => [...before, other + 1]);
      });
    },
  };
}
