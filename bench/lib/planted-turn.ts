/**
 * When a planted bug did its harm. A run is done again with the bug for a while, and with the right code from then on. The first turn of a
 * node after which it is too late for that is the one that was wrong: the run fails with it, and not without.
 */

import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { subjectOf } from '../../src/runner/resolve/extensions.ts';
import { classOf } from '../../src/runner/check/failures.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import type { CreateProtocol, Protocol } from '../../systems/protocol.ts';

export interface Turn {
  readonly node: string;
  readonly atMs: number;
}

const handlers = ['start', 'onMessage', 'onTimer', 'onRequest', 'onSynced'] as const;
type Handlers = Record<string, (...given: readonly unknown[]) => unknown>;

/** Gives a node, and the parts that it is made of, the classes of a right one. Says whether that changed anything. */
function mend(node: object, right: object): boolean {
  let isChanged = false;
  const parts = { node: right, ...right } as Readonly<Record<string, unknown>>;
  for (const [name, part] of Object.entries({ node, ...node } as Readonly<Record<string, unknown>>)) {
    const other = parts[name];
    if (typeof part !== 'object' || part === null || typeof other !== 'object' || other === null) continue;
    const [its, wanted] = [part, other].map((one) => Object.getPrototypeOf(one) as object);
    if (its === wanted || wanted === undefined) continue;
    Object.setPrototypeOf(part, wanted);
    isChanged = true;
  }
  return isChanged;
}

/** Null where it can't be found out: the bug is in what nodes hide, or the run fails without it, too. */
export async function plantedTurn(plan: RunPlan, failure: string): Promise<Turn | null> {
  const subject = await subjectOf(plan);
  if (subject.system.systemKind === 'servers') return null;
  const { system } = subject;
  const mutant = system.mutants.find(({ name }) => name === plan.mutant);
  if (mutant === undefined) return null;

  let nowMs = 0;
  const fails = async (create: CreateProtocol): Promise<boolean> => {
    const mutants = [{ ...mutant, create }];
    const onEvent = (_event: unknown, atMs: number): void => void (nowMs = atMs);
    const { failures } = await simulate(
      plan,
      { ...subject, system: { ...system, mutants } },
      { trace: 'full', onEvent },
    );
    return failures.some((each) => classOf(each) === failure);
  };
  const right: { node: Protocol<never> | null } = { node: null };
  if (await fails((env, settings) => (right.node = system.create(env, settings)))) return null;

  /** The turns of a run in which the bug ends after so many of them. */
  const withBugFor = async (turnsMax: number) => {
    const turns: Turn[] = [];
    const buggy: object[] = [];
    let isInside = false;
    let isMended = true;
    const begin = (node: string): void => {
      if (turns.length === turnsMax) isMended = buggy.map((one) => mend(one, right.node ?? {})).some(Boolean);
      turns.push({ node, atMs: nowMs });
    };
    const isWrong = await fails((env, settings) => {
      if (turns.length > turnsMax) return system.create(env, settings);
      const node = mutant.create(env, settings);
      buggy.push(node);
      const own = node as unknown as Handlers;
      for (const name of handlers) {
        own[name] = (...given) => {
          // A node that tells itself something is in the same turn.
          const isFirst = !isInside;
          if (isFirst) begin(env.self);
          isInside = true;
          try {
            return (Object.getPrototypeOf(node) as Handlers)[name]?.apply(node, [...given]);
          } finally {
            isInside = !isFirst;
          }
        };
      }
      return node;
    });
    return { isWrong, isMended, turns };
  };

  const whole = await withBugFor(Infinity);
  const atOnce = await withBugFor(1);
  if (!whole.isWrong || atOnce.isWrong || !atOnce.isMended) return null;
  let [early, late] = [1, whole.turns.length];
  while (late - early > 1) {
    const middle = (early + late) >> 1;
    if ((await withBugFor(middle)).isWrong) late = middle;
    else early = middle;
  }
  return whole.turns[late - 1] ?? null;
}
