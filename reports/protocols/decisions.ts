/**
 * Builds the dependency graph of an EPaxos-style protocol, which orders only conflicting commands, from the probe
 * `comes-after`: which commands each one waits for, and in which order replicas execute them.
 */

import { cyclicComponents } from '../../src/core/components.ts';
import { addTo, firstWhere } from '../../src/core/arrays.ts';
import { equal, fieldsOf, isFields, listOf, type Fields } from '../../src/core/json.ts';
import type { TraceRecord } from '../../src/store/run.ts';

export interface Decision {
  /** `n1.7` is the seventh command that n1 led. */
  readonly name: string;
  readonly leader: string;
  readonly number: number;
  /** The client's request. Null for a no-op, or if unknown. */
  readonly command: Fields | null;
  /** Two commands conflict if they touch a common name. */
  readonly touches: readonly string[];
  /** For each command leader: this command depends on that leader's conflicting commands up to this number. */
  readonly after: ReadonlyMap<string, number>;
  /** How it was decided; null if other commands wait for it but it was never decided. */
  readonly state: string | null;
  /** When it was decided, in ns since the test started; if it never was, when another command first waited for it. */
  readonly at: number;
  /** Whether the same command was already decided differently, which is a safety violation. */
  readonly isAgain: boolean;
}

/**
 * The decisions in chronological order. The run is untrusted input, so malformed records and states not in `states` are
 * skipped.
 */
export function decisionsIn(
  records: readonly TraceRecord[],
  states: Readonly<Record<string, unknown>>,
  endNs: number,
): readonly Decision[] {
  const byName = new Map<string, Decision[]>();
  return records
    .toSorted((a, b) => a.time - b.time)
    .flatMap(({ time, detail }) => {
      const decision = decisionIn(fieldsOf(detail), Math.min(Math.max(0, time), endNs));
      if (decision === null || !Object.hasOwn(states, decision.state)) return [];
      const same = byName.get(decision.name) ?? [];
      // A replica that recovers a command may report a decision that another has already reported.
      if (same.some((other) => isSame(other, decision))) return [];
      const known = same.length === 0 ? decision : { ...decision, isAgain: true };
      addTo(byName, decision.name, known);
      return known;
    });
}

function decisionIn(fields: Fields, at: number): (Decision & { readonly state: string }) | null {
  const { name, command = null, touches, after, state } = fields;
  const [, leader, number] = typeof name === 'string' ? (/^(.+)\.(\d{1,15})$/su.exec(name) ?? []) : [];
  if (typeof name !== 'string' || leader === undefined || typeof state !== 'string') return null;
  const numbers = Object.entries(fieldsOf(after)).filter(
    (entry): entry is [string, number] => Number.isSafeInteger(entry[1]) && Number(entry[1]) > 0,
  );
  return {
    name,
    leader,
    number: Number(number),
    command: isFields(command) ? command : null,
    touches: listOf(touches).filter((touched) => typeof touched === 'string'),
    after: new Map(numbers),
    state,
    at,
    isAgain: false,
  };
}

const isSame = (one: Decision, other: Decision): boolean =>
  equal(one.command, other.command) &&
  one.after.size === other.after.size &&
  [...one.after].every(([leader, number]) => other.after.get(leader) === number);

/** Whether the first command has to wait for the second, provided that they conflict. */
export const isAfter = ({ after }: Decision, { leader, number }: Decision): boolean =>
  (after.get(leader) ?? 0) >= number;

/** Two conflicting commands of which neither waits for the other, a safety violation. `later` was decided later. */
export interface Unordered {
  readonly earlier: number;
  readonly later: number;
}

/** Each array has one entry for each of `decisions`, and refers to other commands by their indices there. */
export interface Ordered {
  readonly decisions: readonly Decision[];
  /** The commands that it waits for directly; most transitive dependencies are omitted. */
  readonly before: readonly (readonly number[])[];
  /** Its position in the execution order. */
  readonly place: Int32Array;
  /** When the last of its dependencies was decided, ignoring those that never were. */
  readonly readyAt: Float64Array;
  /** The number of its dependency cycle; -1 if it is in none. */
  readonly cycle: Int32Array;
  /** The commands that wait until the run ends, because a dependency was never decided. */
  readonly stuck: ReadonlySet<number>;
  readonly unordered: readonly Unordered[];
}

/** For each name and command leader, the commands that touch the name, sorted by number. */
type Touching = ReadonlyMap<string, ReadonlyMap<string, readonly number[]>>;

/**
 * `decided` is the result of `decisionsIn`. `isAnswered` says whether a client got a response to a command, which
 * proves that it was executed.
 */
export function ordered(decided: readonly Decision[], isAnswered: (decision: Decision) => boolean): Ordered {
  const missing = neverDecided(decided);
  if (missing.length === 0) return orderOf(decided);
  const whole = orderOf([...missing, ...decided].sort((a, b) => a.at - b.at));
  // A replica that crashes before it reports a decision may already have sent it to others.
  return [...whole.stuck].some((i) => isAnswered(whole.decisions[i] as Decision)) ? orderOf(decided) : whole;
}

/**
 * Commands that others wait for but that no node reported. They are assumed to touch whatever their dependants touch.
 */
function neverDecided(decided: readonly Decision[]): readonly Decision[] {
  const names = new Set(decided.map(({ name }) => name));
  const missing = new Map<string, Omit<Decision, 'touches'> & { readonly touched: Set<string> }>();
  for (const { after, touches, at } of decided) {
    for (const [leader, number] of after) {
      const name = `${leader}.${number}`;
      if (names.has(name)) continue;
      const one = { name, leader, number, command: null, after: new Map(), state: null, isAgain: false };
      const known = missing.getOrInsertComputed(name, () => ({ ...one, at, touched: new Set() }));
      for (const touched of touches) known.touched.add(touched);
    }
  }
  return Array.from(missing.values(), ({ touched, ...decision }) => ({ ...decision, touches: [...touched] }));
}

/** All commands that depend, directly or transitively, on a command that was never decided. */
function stuckIn(decisions: readonly Decision[], before: Ordered['before']): ReadonlySet<number> {
  const waiting = new Map<number, number[]>();
  for (const [i, others] of before.entries()) for (const other of others) addTo(waiting, other, i);
  const missing = [...decisions.keys()].filter((i) => decisions[i]?.state === null);
  const stuck = new Set(missing.flatMap((i) => waiting.get(i) ?? []));
  // The set grows during iteration.
  for (const one of stuck) for (const next of waiting.get(one) ?? []) stuck.add(next);
  return stuck;
}

function orderOf(decisions: readonly Decision[]): Ordered {
  const touching = touchingIn(decisions);
  const before = decisions.map((decision) => directlyBefore(decision, decisions, touching));
  const cycles = cyclicComponents(decisions.length, decisions.keys(), (one, i) => before[one]?.[i] ?? -1);
  const cycle = new Int32Array(decisions.length).fill(-1);
  for (const [i, members] of cycles.entries()) for (const member of members) cycle[member] = i;
  const stuck = stuckIn(decisions, before);
  const order = { decisions, before, cycle, stuck, ...executionOrder(decisions, before, cycle, cycles) };
  return { ...order, unordered: unorderedIn(order) };
}

function touchingIn(decisions: readonly Decision[]): Touching {
  const touching = new Map<string, Map<string, number[]>>();
  for (const [i, { touches, leader, isAgain }] of decisions.entries()) {
    if (isAgain) continue;
    for (const name of touches) {
      const led = touching.getOrInsertComputed(name, () => new Map());
      addTo(led, leader, i);
    }
  }
  const numberOf = (i: number): number => decisions[i]?.number ?? 0;
  for (const led of touching.values()) for (const some of led.values()) some.sort((a, b) => numberOf(a) - numberOf(b));
  return touching;
}

/** For each command leader, the last conflicting command, and earlier ones that it does not itself wait for. */
function directlyBefore(decision: Decision, decisions: readonly Decision[], touching: Touching): readonly number[] {
  const found = new Set<number>();
  const addUpTo = (highest: number, led: readonly number[]): void => {
    const numberAt = (place: number): number => decisions[led[place] ?? -1]?.number ?? 0;
    let last: Decision | null = null;
    for (let place = firstWhere(0, led.length, (at) => numberAt(at) > highest) - 1; place >= 0; place--) {
      const other = decisions[led[place] as number] as Decision;
      if (other.name === decision.name || (last !== null && isAfter(last, other))) return;
      found.add(led[place] as number);
      last = other;
    }
  };
  for (const name of decision.touches) {
    for (const [leader, highest] of decision.after) {
      const led = touching.get(name)?.get(leader) ?? [];
      addUpTo(highest, led);
      // The command may be in a cycle with later commands of its own leader, so add its earlier ones independently of
      // those.
      if (leader === decision.leader) addUpTo(Math.min(highest, decision.number - 1), led);
    }
  }
  return [...found];
}

/** A command executes once all its dependencies have. The commands of a cycle execute consecutively, in name order. */
function executionOrder(
  decisions: readonly Decision[],
  before: Ordered['before'],
  cycle: Int32Array,
  cycles: readonly Int32Array[],
): Pick<Ordered, 'place' | 'readyAt'> {
  // The commands of a cycle form one unit, identified by its first member.
  const unitOf = (i: number): number => cycles[cycle[i] as number]?.[0] ?? i;
  const nameOf = (i: number): string => decisions[i]?.name ?? '';
  const missing = new Int32Array(decisions.length);
  const waiting = new Map<number, number[]>();
  for (const [i, others] of before.entries()) {
    const unit = unitOf(i);
    missing[unit] = (missing[unit] as number) + 1;
    for (const other of others) {
      if (unitOf(other) === unit) continue;
      missing[unit] = missing[unit] + 1;
      addTo(waiting, unitOf(other), unit);
    }
  }
  const place = new Int32Array(decisions.length);
  const readyAt = new Float64Array(decisions.length);
  let executed = 0;
  for (const [i, { at }] of decisions.entries()) {
    // The list grows during iteration.
    const known = [unitOf(i)];
    for (const unit of known) {
      if ((missing[unit] = (missing[unit] as number) - 1) > 0) continue;
      const members = cycles[cycle[unit] as number] ?? [unit];
      for (const member of [...members].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))) {
        place[member] = executed++;
        readyAt[member] = at;
      }
      known.push(...(waiting.get(unit) ?? []));
    }
  }
  return { place, readyAt };
}

/**
 * Replicas eventually forget commands that all of them have executed. New commands follow those anyway, without listing
 * them as dependencies.
 */
const rememberedNs = 5e9;

/** Among the commands that touch one name, each must depend on the previous one. Returns the pairs that do not. */
function unorderedIn(order: Omit<Ordered, 'unordered'>): readonly Unordered[] {
  const { decisions, place, cycle } = order;
  const firstMentionAt = firstMentions(decisions);
  const isOrdered = (one: number, next: number): boolean => {
    const [before, after] = [decisions[one] as Decision, decisions[next] as Decision];
    if (isAfter(after, before) || (cycle[one] !== -1 && cycle[one] === cycle[next])) return true;
    const [first, last] = one < next ? [before, after] : [after, before];
    if (firstMentionAt(last) - first.at > rememberedNs) return true;
    return reachedFrom(next, place[one] as number, order).has(one);
  };
  const last = new Map<string, number>();
  const found = new Map<number, Unordered>();
  for (const next of [...decisions.keys()].sort((a, b) => (place[a] as number) - (place[b] as number))) {
    const { isAgain, state, touches } = decisions[next] as Decision;
    if (isAgain || state === null) continue;
    for (const name of touches) {
      const one = last.get(name);
      last.set(name, next);
      if (one === undefined || isOrdered(one, next)) continue;
      const later = Math.max(one, next);
      found.set(later, { earlier: Math.min(one, next), later });
    }
  }
  return [...found.values()];
}

/**
 * When a command was first mentioned: by its own decision, or by one that depends on it or on a later command of its
 * leader.
 */
function firstMentions(decisions: readonly Decision[]): (decision: Decision) => number {
  /** For each command leader, each new highest number and when it was first mentioned. */
  const news = new Map<string, { readonly number: number; readonly at: number }[]>();
  for (const { leader, number, after, at } of decisions) {
    for (const [node, highest] of [...after, [leader, number] as const]) {
      if (highest > (news.get(node)?.at(-1)?.number ?? 0)) addTo(news, node, { number: highest, at });
    }
  }
  return ({ leader, number, at }) => {
    const known = news.get(leader) ?? [];
    return known[firstWhere(0, known.length, (i) => (known[i]?.number ?? 0) >= number)]?.at ?? at;
  };
}

/**
 * Adds `start` and its transitive dependencies to `reached`, skipping commands whose position in the order is before
 * `least`.
 */
export function addReached(
  reached: Set<number>,
  start: number,
  least: number,
  { before, place }: Pick<Ordered, 'before' | 'place'>,
): void {
  const next = [start];
  reached.add(start);
  // The list grows while it is read.
  for (const one of next) {
    for (const other of before[one] ?? []) {
      if ((place[other] as number) < least || reached.has(other)) continue;
      reached.add(other);
      next.push(other);
    }
  }
}

export function reachedFrom(
  start: number,
  least: number,
  order: Pick<Ordered, 'before' | 'place'>,
): ReadonlySet<number> {
  const reached = new Set<number>();
  addReached(reached, start, least, order);
  return reached;
}
