/** Finds a passing run that is as close as possible to the failing one, and shows where they differ. */

import {
  shareOf,
  type FaultCause,
  type GoodRun,
  type GoodRunLine,
  type Likelihood,
} from '../../../store/explanation.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { naming } from '../../../../reports/space-time/named.ts';
import type { Line } from '../../../store/transcript/transcript.ts';

/** A run that may pass, and how it differs from the failing one. */
interface Candidate {
  readonly how: string;
  readonly plan: RunPlan;
  readonly anew?: { readonly atMs: number; readonly salt: number };
}

/** With its index in the plan. */
export interface PlacedFault extends FaultCause {
  readonly place: number;
}

export interface GoodRunOptions {
  readonly plan: RunPlan;
  /** The transcript of the failing run, and the time of its failure. */
  readonly lines: readonly Line[];
  readonly wrongAtMs: number;
  readonly likelihoods: readonly Likelihood[];
  /**
   * The key of the failed operation. Lines about other keys are not compared. Null if messages don't name their key: then all lines are
   * compared.
   */
  readonly key: string | null;
  /** The faults that make the failure more likely, the most important first. */
  readonly faults: readonly PlacedFault[];
  /** Returns the transcript of a candidate; null if it fails too. */
  readonly tryRun: (candidate: Candidate) => Promise<readonly Line[] | null>;
  readonly isEnough: () => boolean;
}

/**
 * How many candidates with other random choices are tried. That is futile at a moment where nearly all futures fail.
 */
const saltsMax = 12;
const mostlyFails = 0.8;
const sharedMax = 3;
/** The first ones matter. */
const linesMax = 16;
/** Of longer runs, the end is not compared. */
const comparedMax = 1000;

/**
 * Each candidate either omits one fault, or redraws the random choices after one moment. Everything else stays the
 * same.
 */
function candidates({ plan, likelihoods, faults }: GoodRunOptions): readonly Candidate[] {
  const { course } = plan;
  const without =
    course.kind !== 'listed'
      ? []
      : faults.flatMap(({ atMs, place, fault }) => {
          const left = course.faults.filter((_, i) => i !== place);
          const how = `without this fault: ${fault}, at ${atMs.toFixed(1)} ms`;
          return left.length === course.faults.length
            ? []
            : [{ how, plan: { ...plan, course: { ...course, faults: left } } }];
        });
  // The later the runs diverge, the less they differ.
  const last = likelihoods.findLast((point) => point.futures > 0 && shareOf(point) <= mostlyFails);
  if (last === undefined) return without;
  const how = `identical up to ${last.atMs.toFixed(1)} ms, then with other random choices`;
  const otherwise = Array.from({ length: saltsMax }, (_, i) => ({
    how,
    plan,
    anew: { atMs: Math.max(0, last.atMs - 0.001), salt: i + 1 },
  }));
  return [...otherwise, ...without];
}

/** Times are ignored: a small delay alone is not a difference. */
const isSame = (a: Line, b: Line | undefined): boolean => a.who === b?.who && a.kind === b.kind && a.text === b.text;

/** The indices of each run's lines that are not in their longest common subsequence. */
function ownLines(one: readonly Line[], other: readonly Line[]): readonly [ReadonlySet<number>, ReadonlySet<number>] {
  /** How many lines the rests from `i` and `j` on have in common at most. */
  const common = Array.from({ length: one.length + 1 }, () => new Uint16Array(other.length + 1));
  const at = (i: number, j: number): number => common[i]?.[j] ?? 0;
  for (let i = one.length - 1; i >= 0; i--) {
    for (let j = other.length - 1; j >= 0; j--) {
      const row = common[i] as Uint16Array;
      row[j] = isSame(one[i] as Line, other[j]) ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  const [ofOne, ofOther] = [new Set<number>(), new Set<number>()];
  for (let [i, j] = [0, 0]; i < one.length || j < other.length;) {
    const line = one[i];
    if (line !== undefined && isSame(line, other[j])) [i, j] = [i + 1, j + 1];
    else if (line !== undefined && (j === other.length || at(i + 1, j) >= at(i, j + 1))) ofOne.add(i++);
    else ofOther.add(j++);
  }
  return [ofOne, ofOther];
}

/** The lines that only this run has, each with one line of context on both sides. */
const differing = (lines: readonly Line[], own: ReadonlySet<number>): readonly GoodRunLine[] =>
  lines
    .flatMap((line, i): readonly GoodRunLine[] => {
      if (own.has(i)) return [{ text: lineText(line), isOwn: true }];
      return own.has(i - 1) || own.has(i + 1) ? [{ text: lineText(line) }] : [];
    })
    .slice(0, linesMax);

/** Messages between clients and programs. The other lines are about nodes, and may matter for any key. */
const messageKinds: ReadonlySet<string> = new Set(['?', '.', '←', '×']);

/** Drops the messages about other keys. */
function aboutKey(lines: readonly Line[], key: string | null): readonly Line[] {
  if (key === null) return lines;
  const isNamed = naming(key);
  return lines.filter(({ kind, text }) => !messageKinds.has(kind) || isNamed(text));
}

const lineText = ({ atMs, who, kind, text }: Line): string =>
  `${atMs.toFixed(1)} ms  ${[who, kind, text].join(' ').trim()}`;

/** Null where none was found. */
export async function goodRun(options: GoodRunOptions): Promise<GoodRun | null> {
  const { lines, wrongAtMs, tryRun, isEnough } = options;
  for (const candidate of candidates(options)) {
    if (isEnough()) return null;
    const passing = await tryRun(candidate);
    if (passing === null) continue;
    const [bad, good] = [lines, passing].map((some) =>
      aboutKey(some, options.key).filter(({ kind }) => kind !== '≁' && kind !== '~'),
    );
    if (bad === undefined || good === undefined) return null;
    const parts = bad.findIndex((line, i) => !isSame(line, good[i]));
    if (parts < 0) continue;
    const one = bad.slice(parts, parts + comparedMax).filter(({ atMs }) => atMs <= wrongAtMs + endMs);
    // Compare the same number of lines, not the same period: the passing run may be slower.
    const other = good.slice(parts, parts + one.length);
    const [ofOne, ofOther] = ownLines(one, other);
    return {
      how: candidate.how,
      shared: bad.slice(Math.max(0, parts - sharedMax), parts).map(lineText),
      bad: differing(one, ofOne),
      good: differing(other, ofOther),
    };
  }
  return null;
}

/** Clients receive the outcome slightly later. */
const endMs = 10;
