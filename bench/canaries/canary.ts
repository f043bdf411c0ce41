/** A canary is a condition in a library under which a past fix makes a difference. README.md says how they are counted. */

import type { Signature } from '../known-bugs/cases.ts';

/** `FILE:LINE ANCHOR`, in the sources of a package. That line must contain the anchor. */
export type Location = `${string}:${number} ${string}`;

/** It is evaluated before the statement on its line. */
export interface Probe {
  readonly at: Location;
  /** An expression without side effects, in the library's language. By default it is true. */
  readonly when?: string;
}

/** Its own probe says when it is triggered. */
export interface Canary extends Probe {
  readonly name: string;
  /** The commit, pull request or issue in the library's project. */
  readonly source?: string;
  /** When its code is reached. In Go the default is the entry of the enclosing function. */
  readonly reached?: Probe;
  /** Other places at which it is triggered. */
  readonly alternatives?: readonly Probe[];
}

/** A canary for a bug that the release still has. */
export interface Bug extends Canary {
  /** It is reported if a run triggers it, and has a failure that matches one of these. */
  readonly signatures: readonly Signature[];
  /** Another bug that can lead to its condition or symptom. A run that triggers that one does not report this one. */
  readonly alsoCausedBy?: string;
  /** Why no campaign is expected to report it. */
  readonly mark?: 'heals itself' | 'not reproduced';
}

/** Code that goes before the text of a line. It has no line breaks, so line numbers stay. */
export interface Insertion {
  readonly at: Location;
  readonly code: string;
}

export interface CanaryCase {
  readonly name: string;
  /** The case of known-bugs that has the service and the versions. */
  readonly base: string;
  /** Canaries whose fix the release has. They make no run fail. */
  readonly fixes: readonly Canary[];
  readonly bugs: readonly Bug[];
  /** State that the probes read, planted bugs, and repairs of bugs that would hide others. */
  readonly insertions?: readonly Insertion[];
}

export type ProbeKind = 'reached' | 'triggered';

export const probeId = ({ name }: Pick<Canary, 'name'>, kind: ProbeKind): string => `${kind}/${name}`;

/** A probe signals a hit by calling `access` for this prefix and its id. */
export const probePathPrefix = '/clew-canary/';

/** A line of the file that counter.ts writes. */
export interface Hit {
  readonly probe: string;
  readonly seed: number;
}
