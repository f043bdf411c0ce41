/** The types that describe an explained violation. */

import type { Arrow, ConsistencyModel, Pattern } from '../dependencies/patterns.ts';
import type { Guarantee } from '../sessions/lists.ts';
import type { SessionMode } from '../sessions/sessions.ts';
import type { AnomalyName, PredicateAnomaly, IsolationLevel } from '../transactions/levels.ts';
import type { Legal } from './legal.ts';
import type { SmallestHistory } from './sub-history.ts';

/** An arrow between operations, by the positions of their invocations. */
export interface ExplainedArrow {
  readonly from: number;
  readonly to: number;
  /** `fr`: `to` overwrote what `from` read. `rt`: `from` was complete before `to` began. The others as in `Arrow`. */
  readonly relation: Arrow['relation'] | 'fr' | 'rt';
  /** The read that forces this edge. */
  readonly because?: number;
}

export interface ExplainedStep {
  readonly text: string;
  readonly arrow: ExplainedArrow;
  /**
   * The path behind the arrow: po and rf edges, and derived edges that have their own step. It leads from the arrow's
   * tail to its head, or to the read that forces it. Empty if the arrow is a single edge.
   */
  readonly path: readonly ExplainedArrow[];
  /** The rf edge into the read that forces the arrow. */
  readonly returned: ExplainedArrow | null;
}

export interface ViolationExplanation {
  readonly model: ConsistencyModel | IsolationLevel;
  /** The variant of a session guarantee; `strict` is that of `RYW-any-order` and the like. */
  readonly mode?: SessionMode;
  /** The other session guarantees that the violation depends on. */
  readonly together?: readonly Guarantee[];
  /** The name of the pattern or anomaly in the literature. */
  readonly pattern: Pattern | AnomalyName | PredicateAnomaly;
  readonly key: string | null;
  /** What is wrong, in one sentence without jargon. */
  readonly headline: string;
  /** Invocations of the two to four operations at the core; the last is the one that shows it. */
  readonly core: readonly number[];
  readonly operations: readonly string[];
  readonly steps: readonly ExplainedStep[];
  /**
   * What the last operation could have returned without violating the model; null if it is not a read, or if this is
   * unknown.
   */
  readonly legal: Legal | null;
  /**
   * The subject of "… could have read". It is `It` (also the default) if the headline names only that read; otherwise
   * it names the read.
   */
  readonly reader?: string;
  /** Null if no small sub-history shows the violation, or none was found in time. */
  readonly smallest: SmallestHistory | null;
  /** How many violations in the full history have the same pattern, key and cause. This one is the earliest. */
  readonly repeats: number;
}
