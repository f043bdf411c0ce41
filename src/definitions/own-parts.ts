/** The workloads and faults that a definition holds as values. Its lists keep only their names. */

/** A workload, a fault or a checker of your own. */
export interface OwnPart {
  /** Its name, by which options choose it. */
  readonly name: string;
}

export interface OwnValues {
  readonly workloads: readonly OwnPart[];
  readonly faults: readonly OwnPart[];
}

/** An enumerable key, so that a definition which spreads another one keeps the values. Shared by all copies of Clew. */
const ownValues = Symbol.for('clew.ownValues');

export const ownValuesOf = (system: object): OwnValues =>
  (system as { readonly [ownValues]?: OwnValues })[ownValues] ?? { workloads: [], faults: [] };

const isPart = (entry: unknown): entry is OwnPart =>
  typeof (entry as Partial<OwnPart> | null)?.name === 'string' && typeof entry === 'object';

/** The fields with which names replace the values in `workloads` and `survives`. Anything else is left for validation to report. */
export function withNamedParts(definition: { readonly workloads?: unknown; readonly survives?: unknown }): object {
  const partsIn = (list: unknown): readonly OwnPart[] => (Array.isArray(list) ? list.filter(isPart) : []);
  const named = (list: unknown): unknown => (list as readonly unknown[]).map((one) => (isPart(one) ? one.name : one));
  const [workloads, faults] = [partsIn(definition.workloads), partsIn(definition.survives)];
  if (workloads.length + faults.length === 0) return {};
  const inherited = ownValuesOf(definition);
  const merged = (own: readonly OwnPart[], others: readonly OwnPart[]): readonly OwnPart[] => [
    ...own,
    ...others.filter(({ name }) => own.every((one) => one.name !== name)),
  ];
  return {
    ...(workloads.length > 0 && { workloads: named(definition.workloads) }),
    ...(faults.length > 0 && { survives: named(definition.survives) }),
    [ownValues]: { workloads: merged(workloads, inherited.workloads), faults: merged(faults, inherited.faults) },
  };
}
