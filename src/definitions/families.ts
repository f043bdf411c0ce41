/** The families of systems. Each has its own fault scenarios and situations. */

import type { Family, SystemFace } from './protocol.ts';

export const familyTitles: Readonly<Record<Family, string>> = {
  leader: 'With a leader',
  leaderless: 'Leaderless',
  coordinator: 'With a coordinator',
  byzantine: 'Byzantine',
  chain: 'Chains of blocks',
};

export const families = Object.keys(familyTitles) as readonly Family[];

/** A value of another type only gets a warning, so it may arrive here. */
export const familyOf = ({ family }: Pick<SystemFace, 'family'>): Family =>
  families.find((known) => known === family) ?? 'leader';

/** The first clause of the system's promise. The rest is mostly about availability. */
export const guaranteeOf = ({ promise = '' }: Pick<SystemFace, 'promise'>): string => promise.replace(/;.*/, '');

/** Sorts by family and name, and leaves out a system that guarantees nothing, such as `canary`. */
export const byFamily = <Kind extends SystemFace>(systems: readonly Kind[]): readonly Kind[] =>
  families.flatMap((family) =>
    systems
      .filter((system) => familyOf(system) === family && system.promise !== undefined)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  );
