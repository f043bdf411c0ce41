/** The form of the lists in `globals.ts` and `modules.ts`. */

/** The members of one object, separated by white space. */
export interface Lists {
  /** They depend on time, randomness, files, the network or threads, and use those of the simulated machine. */
  readonly simulated?: string;
  /** Node's own, which depend on none of these. That includes their members, unless those have lists too. */
  readonly harmless?: string;
  /** They need the real machine. */
  readonly refused?: string;
}

export const namesIn = (list = ''): readonly string[] => list.match(/\S+/g) ?? [];
