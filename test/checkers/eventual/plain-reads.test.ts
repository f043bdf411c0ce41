/** The rules for concurrent updates, against a search through everything that the replicas may have seen. */

import { describe, expect, it } from 'vitest';
import { replicatedTypes, type ReplicatedType } from '../../../src/history/data-types.ts';
import { canonical, type Json } from '../../../src/core/json.ts';
import { random, type Random } from '../../../src/core/random.ts';
import type { History } from '../../../src/history/operation.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { nodeHistory, read, type Done } from './node-history.ts';

const nodes = ['n1', 'n2', 'n3'];
const subsets = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items.reduce<readonly (readonly Item[])[]>((all, item) => [...all, ...all.map((some) => [...some, item])], [[]]);

interface Update {
  readonly id: number;
  readonly at: string;
  readonly isRemoval: boolean;
  /** For lists: the id of the element that it deletes. */
  readonly target: number;
  /** The node that is offline meanwhile, if any. */
  readonly offline: string | null;
}

/** By the id of an update: those that its replica had seen. */
type Seen = readonly (readonly Update[])[];

/** Updates one after the other, all on one element or field. n1 is offline for a part of them. */
function drawUpdates({ type, rule }: ReplicatedType, draw: Random): readonly Update[] {
  const hasRemovals = ['set', 'map', 'list'].includes(type) && rule !== 'grow-only';
  const [from, to] = [draw.int(3), 1 + draw.int(5)];
  return Array.from({ length: 1 + draw.int(4) }, (_, id) => ({
    id,
    at: draw.pick(nodes),
    isRemoval: hasRemovals && id > 0 && draw.int(2) === 0,
    target: draw.int(Math.max(1, id)),
    offline: from <= id && id < to ? 'n1' : null,
  }));
}

/** A replica has its own updates, and may have any others that could reach it. */
const viewsAt = ({ at, offline }: Pick<Update, 'at' | 'offline'>, earlier: readonly Update[]) =>
  subsets(earlier).filter((view) =>
    earlier.every((one) => {
      const isCutOff = offline !== null && one.offline === offline && [at, one.at].includes(offline);
      return one.at === at ? view.includes(one) : !(isCutOff && view.includes(one));
    }),
  );

/** Every way in which the updates can have been delivered in causal order. */
const executionsOf = (updates: readonly Update[]): readonly Seen[] =>
  updates.reduce<readonly Seen[]>(
    (all, update) =>
      all.flatMap((seen) =>
        viewsAt(update, updates.slice(0, update.id))
          .filter((view) => view.every(({ id }) => seen[id]?.every((one) => view.includes(one))))
          .map((view) => [...seen, view]),
      ),
    [[]],
  );

/** The specification: the states that a replica with these updates may have. */
function statesOf({ type, rule }: ReplicatedType, view: readonly Update[], seen: Seen): readonly Json[] {
  const latest = view.filter((one) => !view.some(({ id }) => seen[id]?.includes(one)));
  const ids = latest.filter(({ isRemoval }) => !isRemoval).map(({ id }) => id);
  if (type === 'counter') return [view.reduce((sum, { id }) => sum + 2 ** id, 0)];
  if (type === 'register') return rule === 'multi-value' ? [ids] : ids.length === 0 ? [null] : ids;
  if (type === 'list') {
    const isKept = ({ id, isRemoval }: Update) => !isRemoval && !view.some((one) => one.isRemoval && one.target === id);
    return [view.filter(isKept).map(({ id }) => `${id}`)];
  }
  const absent = type === 'set' ? [] : {};
  const present = ids.map((id) => (type === 'set' ? ['a'] : { a: id }));
  const isRemoved = (rule === 'two-phase' ? view : latest).some(({ isRemoval }) => isRemoval);
  if (ids.length === 0 || (isRemoved && (rule === 'two-phase' || rule === 'remove-wins'))) return [absent];
  return isRemoved && rule === 'last-write-wins' ? [absent, ...present] : present;
}

function callOf({ type, prefix }: ReplicatedType, { id, at, isRemoval, target }: Update): Done {
  const additions = { counter: 'increment', set: 'add', register: 'write', map: 'put', list: 'insert' };
  const f = isRemoval ? (type === 'list' ? 'delete' : 'remove') : additions[type];
  const input = { id, by: 2 ** id, element: 'a', field: 'a', value: id, text: `${id}` };
  return { at, f, key: `${prefix}:0`, input, output: f === 'delete' ? `${target}` : null };
}

const callsOf = (type: ReplicatedType, updates: readonly Update[]): readonly Done[] =>
  updates.flatMap((update) => {
    const isChange = update.offline !== (updates[update.id - 1]?.offline ?? null);
    const change = { at: 'n1', f: update.offline === null ? 'goOnline' : 'goOffline' };
    return [...(isChange ? [change] : []), callOf(type, update)];
  });

/** After these calls and a pause, every node returns `state`. */
function endingWith(key: string, state: Json, ...calls: readonly Done[]): History {
  const all = nodeHistory(...calls, { at: 'n1', f: 'goOnline' }, ...nodes.map((node) => read(node, key, state)));
  return all.map((one, i) => (i < all.length - 2 * nodes.length ? one : { ...one, time: one.time + 2e9 }));
}

const { check } = dataChecker('crdt');

describe.each(replicatedTypes.filter(({ rule }) => rule !== 'converges'))('a $type with the rule $rule', (type) => {
  const key = `${type.prefix}:0`;

  /** Tries each state that any subset of the updates could give. */
  function compare(
    scenario: (
      updates: readonly Update[],
      draw: Random,
    ) => { readonly allowed: readonly Json[]; readonly historyOf: (state: Json) => History },
  ): void {
    const verdicts = new Set<unknown>();
    for (let seed = 0; seed < 50; seed++) {
      const draw = random(seed, type.prefix);
      const updates = drawUpdates(type, draw);
      const { allowed, historyOf } = scenario(updates, draw);
      const candidates = subsets(updates).flatMap((view) => statesOf(type, view, []));
      for (const [text, state] of new Map(candidates.map((one) => [canonical(one), one]))) {
        const { valid } = check(historyOf(state));
        expect(valid, `${text} after ${JSON.stringify(updates)}`).toBe(allowed.some((one) => canonical(one) === text));
        verdicts.add(valid);
      }
    }
    expect(verdicts).toEqual(new Set([true, false]));
  }

  it('may end in exactly the states that some execution gives', () => {
    compare((updates) => ({
      allowed: executionsOf(updates).flatMap((seen) => statesOf(type, updates, seen)),
      historyOf: (state) => endingWith(key, state, ...callsOf(type, updates)),
    }));
  });

  it('may show exactly those states before it has converged', () => {
    compare((updates, draw) => {
      const at = draw.pick(nodes);
      const views = viewsAt({ at, offline: updates.at(-1)?.offline ?? null }, updates);
      return {
        allowed: executionsOf(updates).flatMap((seen) => views.flatMap((view) => statesOf(type, view, seen))),
        historyOf: (state) => nodeHistory(...callsOf(type, updates), read(at, key, state)),
      };
    });
  });

  // The oracle of the workload covers the positions in lists.
  if (type.type === 'list') return;
  it('has the states of one execution if its responses report what they have seen', () => {
    compare((updates, draw) => {
      const seen = draw.pick(executionsOf(updates));
      const response = (view: readonly Update[], state = statesOf(type, view, seen)[0] ?? null) => ({
        seen: view.map(({ id }) => id),
        state,
      });
      const calls = updates.map((one) => ({ ...callOf(type, one), output: response([...(seen[one.id] ?? []), one]) }));
      return {
        allowed: statesOf(type, updates, seen),
        historyOf: (state) => nodeHistory(...calls, read('n1', key, response(updates, state))),
      };
    });
  });
});

describe('what a replica has seen', () => {
  const key = 'lww-register:0';
  const write = (at: string, value: number, type: Done['type'] = 'ok'): Done => ({
    at,
    f: 'write',
    key,
    input: { value },
    type,
  });
  const restart = ['start-kill', 'stop-kill'].map((f): Done => ({
    f,
    nemesis: true,
    output: { done: { nodes: ['n2'] } },
  }));
  const offline: Done = { at: 'n2', f: 'goOffline' };

  it('includes what it has shown, until it restarts', () => {
    const shown = [write('n1', 1), read('n2', key, 1)];
    expect(check(endingWith(key, 1, ...shown, write('n2', 2))).valid).toBe(false);
    expect(check(endingWith(key, 1, ...shown, ...restart, write('n2', 2))).valid).toBe(true);
  });

  it('excludes the updates of others only while it is offline for certain', () => {
    const verdictAfter = (...calls: readonly Done[]) =>
      check(nodeHistory(...calls, write('n1', 1), read('n2', key, 1))).valid;
    expect(verdictAfter(offline)).toBe(false);
    expect(verdictAfter(offline, ...restart)).toBe(true);
    expect(verdictAfter({ ...offline, type: 'info' })).toBe(true);
    expect(verdictAfter({ at: 'n2', f: 'goOnline', type: 'info' }, offline)).toBe(true);
  });

  it('may include an update of unknown outcome, however late, but none that failed', () => {
    expect(check(endingWith(key, 1, write('n1', 1, 'info'), write('n1', 2))).valid).toBe(true);
    expect(check(endingWith(key, null, write('n1', 1, 'info'))).valid).toBe(true);
    expect(check(endingWith(key, 1, write('n1', 1, 'fail'))).valid).toBe(false);
  });

  it('includes every acknowledged update in the end, unless the system may lose some', () => {
    const lost = endingWith(key, null, write('n2', 1), ...restart);
    expect(check(lost).findings).toMatchObject([{ kind: 'final-state', needsFinalState: true }]);
    expect(dataChecker('crdt', { mayLose: true }).check(lost).valid).toBe(true);
  });
});

it('a list has one order at all times, and a delete of unknown outcome removes at most one element', () => {
  const key = 'text:0';
  const inserts = ['a', 'b'].map((text): Done => ({ at: 'n1', f: 'insert', key, input: { at: 0, text } }));
  const kindsOf = (state: Json, ...calls: readonly Done[]) =>
    Object.keys(check(endingWith(key, state, ...inserts, ...calls)).violations);
  expect(kindsOf(['b', 'a'], read('n2', key, ['a', 'b']))).toEqual(['order']);
  const deleted: Done = { at: 'n2', f: 'delete', key, input: { at: 0 }, type: 'info' };
  expect(kindsOf(['a'], deleted)).toEqual([]);
  expect(kindsOf([], deleted)).toEqual(['state']);
});
