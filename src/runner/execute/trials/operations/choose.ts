/** Chooses calls that can start now, and that concern the same data as another one. */

import type { Random } from '../../../../core/random.ts';
import { referencesOf } from '../../../../workloads/service/references.ts';
import { familyOf } from '../../../check/races/calls.ts';
import type { argumentDrawer, OwnCall } from './arguments.ts';
import type { Oracle, OracleParts } from './oracles.ts';
import type { PastCall } from './trial-calls.ts';
import type { Entry } from './corpus.ts';
import { namedIn } from '../../../../workloads/service/random-calls.ts';

export interface ChooserParts extends OracleParts {
  readonly oracle: Oracle;
  readonly args: ReturnType<typeof argumentDrawer>;
  readonly prng: Random;
}

const probabilities = { sameOperation: 0.3, update: 0.7, nearest: 0.8 } as const;
const candidatesMax = 3;

/** How much two calls have to do with each other: shared results, and for requests the shared part of their paths. */
function nearness(call: OwnCall, other: PastCall): number {
  const theirs = [other.n, ...referencesOf(other)];
  const [these = [], those = []] = [call.f, other.f].map((f) => f.split(' ')[1]?.split('/') ?? []);
  const common = these.findIndex((part, i) => part !== those[i]);
  return new Set(referencesOf(call).filter((n) => theirs.includes(n))).size + (common < 0 ? these.length : common) / 2;
}

export function chooser({ promises: { operations }, oracle, trial, corpus, args, prng }: ChooserParts) {
  const callOf = (f: string, other?: PastCall, sharedProbability?: number): readonly OwnCall[] => {
    const values = other === undefined ? args.fresh(f) : args.like(f, other, sharedProbability);
    return trial.canBind(values) ? [{ f, args: trial.bind(values, other), ...(other && { user: other.user }) }] : [];
  };
  /** A random order in which each operation comes first in proportion to its weight. */
  const byWeight = (names: readonly string[]): readonly string[] =>
    names
      .map((f) => ({ f, rank: prng.next() ** (1 / (operations[f]?.weight ?? 1)) }))
      .sort((a, b) => b.rank - a.rank)
      .map(({ f }) => f);
  const callsOf = (names: readonly string[], count: number, other?: PastCall): OwnCall[] => {
    const calls: OwnCall[] = [];
    for (const f of byWeight(names)) if (calls.length < count) calls.push(...callOf(f, other));
    return calls;
  };
  const updates = (): readonly string[] => oracle.operations.filter((f) => corpus.has(f) && !oracle.isRead(f));
  const observers = (): readonly string[] => prng.shuffle(Object.keys(operations).filter(oracle.isObserver));
  /** References that name their call are the same whatever their `pick`. */
  const identityOf = (call: OwnCall): string =>
    JSON.stringify([familyOf(call.f), call.args, oracle.userOf(0, call.user)], (name, value: unknown) =>
      name === 'pick' ? undefined : value,
    );
  return {
    observers,
    /** A recorded request makes sense only after those that it refers to. */
    operation: (updateProbability: number): string | undefined =>
      [...(prng.next() < updateProbability ? byWeight(updates()) : []), ...byWeight(oracle.operations)].find(
        (f) => operations[f]?.recorded === undefined || trial.canBind(args.fresh(f)),
      ),
    /** Tests whether the service responds. Without a specification, only reads are known to be valid at any time. */
    probe: (): OwnCall | undefined =>
      callsOf(oracle.isSpecification ? [] : observers(), 1)[0] ?? callsOf(oracle.operations, 1)[0],
    near(other: PastCall, updateProbability: number = probabilities.update): OwnCall | undefined {
      // Two reads seldom disturb each other.
      const isRead = oracle.isRead(other.f);
      const isSame = !isRead && prng.next() < probabilities.sameOperation;
      const names = isSame ? [other.f] : isRead || prng.next() < updateProbability ? updates() : oracle.operations;
      const calls = callsOf(names, prng.next() < probabilities.nearest ? candidatesMax : 1, other);
      return (
        calls.sort((a, b) => nearness(b, other) - nearness(a, other))[0] ?? callsOf(oracle.operations, 1, other)[0]
      );
    },
    /** Undefined if it needs a result that the trial lacks. */
    onDataOf: (other: PastCall, f: string): OwnCall | undefined => callOf(f, other, 1)[0],
    /** The other updates that can start after the entry's prefix, the nearest first. */
    rivalsOf({ call, prefix }: Entry): readonly string[] {
      const canStart = (rival: PastCall): boolean =>
        rival.args.flatMap(namedIn).every((f) => prefix.some((past) => past.f === f));
      return byWeight(updates())
        .flatMap((f) => corpus.entriesOf(f)[0]?.call ?? [])
        .filter((rival) => rival.f !== call.f && canStart(rival))
        .sort((a, b) => nearness(b, call) - nearness(a, call))
        .map(({ f }) => f);
    },
    /** The nearest come first. */
    reads(others: readonly PastCall[]): readonly OwnCall[] {
      const all = others.flatMap((other) =>
        observers().flatMap((f) => callOf(f, other, 1).map((read) => ({ read, near: nearness(read, other) }))),
      );
      return [...new Map(all.sort((a, b) => b.near - a.near).map(({ read }) => [identityOf(read), read])).values()];
    },
    /** A call whose result some read needs. */
    beforeReads: (other: PastCall | undefined): OwnCall | undefined =>
      observers()
        .flatMap((f) => trial.missing(args.fresh(f)))
        .flatMap((f) => callOf(f, other, 1))[0],
  };
}
