/**
 * A brute-force reference checker: it tries every order of a few calls, every subset of those without a response, every
 * choice and every id. It copies no objects: each step replays on a fresh one. It shares only the helpers that model
 * classes call with the checker under test.
 */

import type { Json } from '../../../src/history/operation.ts';
import { whileChoosing } from '../../../src/definitions/operations/helpers.ts';

export interface Heard {
  readonly answer?: Json;
  readonly refused?: Json;
}

export interface SeenCall {
  readonly f: string;
  readonly args: readonly Json[];
  /** Null: nobody knows. */
  readonly heard: Heard | null;
  /** Of another's call: an answer of which only the ids count. */
  readonly ids?: Json | undefined;
  readonly from: number;
  readonly to: number;
}

/** What the service made up, as `busy-clients.ts` writes it. */
export const isId = (value: unknown): value is string | number =>
  typeof value === 'number' ? value >= 1000 : typeof value === 'string' && value.startsWith('#');

interface Step {
  readonly call: SeenCall;
  readonly script: readonly number[];
}

/** `told` are the ids in all answers: the service may have made up each of them in any call. */
export function hasOrder(Class: new () => object, calls: readonly SeenCall[], told: readonly Json[]): boolean {
  const go = (done: readonly Step[], left: readonly SeenCall[]): boolean => {
    if (left.every(({ to }) => to === Infinity)) return true;
    const first = Math.min(...left.map(({ to }) => to));
    return left.some((call) => {
      if (call.from > first) return false;
      const rest = left.filter((other) => other !== call);
      return waysTo(Class, done, call, told).some((script) => go([...done, { call, script }], rest));
    });
  };
  return go([], calls);
}

export const idsIn = (value: unknown): readonly Json[] =>
  isId(value) ? [value] : typeof value === 'object' && value !== null ? Object.values(value).flatMap(idsIn) : [];

/** The choices with which the class answers as was heard, after `done`. */
function waysTo(Class: new () => object, done: readonly Step[], call: SeenCall, told: readonly Json[]) {
  const ways: (readonly number[])[] = [];
  const scripts: (readonly number[])[] = [[]];
  while (scripts.length > 0) {
    const script = scripts.pop() ?? [];
    const object = new Class() as Readonly<Record<string, (...given: readonly Json[]) => unknown>>;
    const used = new Set<Json>();
    let own: Json[] = [];
    let follow: readonly number[] = [];
    const taken: number[] = [];
    const choose = (count: number): number => {
      const at = taken.length;
      if (at >= follow.length) for (let other = 1; other < count; other++) scripts.push([...taken, other]);
      taken.push(follow[at] ?? 0);
      return taken[at] ?? 0;
    };
    const choosing = {
      newId() {
        const free = told.filter((id) => !used.has(id));
        const at = choose(free.length + 1);
        const id = free[at] ?? `?${used.size}`;
        used.add(id);
        own.push(id);
        return id as string;
      },
      oneOf: (all: readonly unknown[]) => all[choose(all.length)],
    };
    let fits = true;
    for (const step of [...done, { call, script }]) {
      follow = step.script;
      taken.length = 0;
      own = [];
      let came: unknown;
      try {
        came = {
          answer: whileChoosing(choosing, () => object[step.call.f]?.(...(structuredClone(step.call.args) as Json[]))),
        };
      } catch (thrown) {
        came = { refused: (thrown as { readonly status?: number }).status ?? 'no' };
      }
      if (step.call === call) fits = isRight(came as Answered, call, own);
    }
    if (fits) ways.push([...taken]);
  }
  return ways;
}

type Answered = { readonly answer: unknown } | { readonly refused: Json };

function isRight(came: Answered, { heard, ids }: SeenCall, own: readonly Json[]): boolean {
  if (heard === null) return 'refused' in came || ids === undefined || agrees(came.answer, ids, own);
  if ('refused' in came) return 'refused' in heard && (came.refused === 'no' || came.refused === heard.refused);
  return 'answer' in heard && isSame(came.answer, heard.answer ?? null);
}

/** Whether ids that the call made up are those that another was told. */
function agrees(answer: unknown, seen: Json | undefined, own: readonly Json[]): boolean {
  if (own.includes(answer as Json)) return typeof seen === 'object' || seen === undefined || seen === answer;
  if (typeof answer !== 'object' || answer === null || typeof seen !== 'object' || seen === null) return true;
  return Object.entries(answer).every(([name, held]) =>
    agrees(held, (seen as Readonly<Record<string, Json>>)[name], own),
  );
}

function isSame(own: unknown, seen: Json): boolean {
  if (!(own instanceof Set)) {
    if (typeof own !== 'object' || own === null) return (own ?? null) === seen;
    if (typeof seen !== 'object' || seen === null || Array.isArray(own) !== Array.isArray(seen)) return false;
    const names = Object.keys(own);
    const there = seen as Readonly<Record<string, Json>>;
    return (
      names.length === Object.keys(seen).length &&
      names.every(
        (name) => name in there && isSame((own as Readonly<Record<string, unknown>>)[name], there[name] as Json),
      )
    );
  }
  const sorted = (all: readonly unknown[]): string =>
    all
      .map((one) => JSON.stringify(one))
      .sort()
      .join();
  return Array.isArray(seen) && sorted([...own]) === sorted(seen as Json[]);
}
