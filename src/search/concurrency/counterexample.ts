/** Formats a counterexample: the failure, the calls of each process, the interleaving in columns, and the evidence. */

import type { LinearizableVerdict } from '../../../checkers/linearizability/verdict.ts';
import type { Model } from '../../../checkers/models/model.ts';
import { evidenceLines } from '../../../checkers/explanation/lines.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import type { History } from '../../history/operation.ts';
import type { Event } from './execution.ts';
import type { FailureKind } from './verdict.ts';
import type { Scenario } from './scenario.ts';
import { callText } from './value-text.ts';

/** The verdict of `checkConcurrent`, with a counterexample if it is invalid. */
export interface ConcurrencyResult extends Verdict {
  /** Scenarios that were run until a counterexample was found, that of the counterexample included. */
  readonly runs: number;
  /** How many runs shrinking took. */
  readonly shrinkRuns: number;
  /** Decides everything: the same options with this seed give the same result. */
  readonly seed: number;
  /** Null unless `valid` is false. */
  readonly counterexample: Counterexample | null;
}

/** The calls and the interleaving with which a concurrent object fails. */
export interface Counterexample {
  readonly failure: FailureKind;
  /** What is wrong, in one sentence. */
  readonly reason: string;
  /** What each process calls. */
  readonly scenario: Scenario;
  /** The interleaving: what each process did at which step. */
  readonly events: readonly Event[];
  /** The interleaving as a history, which is what the model sees. */
  readonly history: History;
  /** The evidence; null unless the failure is `not-linearizable`. */
  readonly verdict: LinearizableVerdict | null;
  /** With the seed: `{ seed, path }` goes straight to this counterexample. */
  readonly path: string;
  /**
   * False if a second run with the same interleaving behaved differently, so something outside the schedule affects it.
   */
  readonly isReproducible: boolean;
  /** The whole counterexample as text. */
  readonly text: string;
}

export function reportOf<State>(found: Omit<Counterexample, 'text'>, model: Model<State>, seed: number): string {
  const { reason, scenario, events, history, verdict, path, isReproducible } = found;
  const calls = scenario.map(
    (process, i) => `  p${i}: ${process.map(({ name, args }) => callText(name, args)).join(', then ')}`,
  );
  const evidence = verdict === null ? [] : evidenceLines(verdict, history, model);
  const warning =
    'The same interleaving behaved differently when it was repeated: the object depends on something outside of the schedule (time, randomness, state shared between runs).';
  return [
    reason,
    '',
    'What each process calls:',
    ...calls,
    '',
    'The interleaving, one step a line:',
    ...folded(columns(events, scenario.length)),
    ...(evidence.length === 0 ? [] : ['', ...evidence]),
    '',
    ...(isReproducible ? [] : [warning, '']),
    `To reproduce: { seed: ${seed}, path: '${path}' }`,
  ].join('\n');
}

/** Lines of an interleaving that are shown at each end of a long one. */
const linesAtEachEnd = 30;

function folded(lines: readonly string[]): readonly string[] {
  const left = lines.length - 2 * linesAtEachEnd;
  if (left <= 1) return lines;
  return [...lines.slice(0, linesAtEachEnd), `  ... ${left} more lines`, ...lines.slice(-linesAtEachEnd)];
}

const columnMax = 44;
const gap = '  ';

/** One column per process, plus one for events outside any operation, if there are some. */
function columns(events: readonly Event[], processes: number): readonly string[] {
  const owners: (number | null)[] = Array.from({ length: processes }, (_, i) => i);
  if (events.some(({ process }) => process === null)) owners.push(null);
  const steps = Map.groupBy(events, ({ step }) => step);
  const rows: { readonly step: string; readonly cells: readonly string[][] }[] = [
    { step: '', cells: owners.map((owner) => [owner === null ? 'no operation' : `p${owner}`]) },
  ];
  for (const [step, happened] of steps) {
    const cells = owners.map((owner) => {
      const texts = happened.filter(({ process }) => process === owner).map(({ text }) => text);
      return texts.length === 0 ? [''] : wrapped(texts);
    });
    rows.push({ step: String(step), cells });
  }
  const numberWidth = Math.max(...rows.map(({ step }) => step.length));
  const widths = owners.map((_, i) => Math.max(...rows.flatMap(({ cells }) => (cells[i] ?? []).map(widthOf))));
  return rows.flatMap(({ step, cells }) => {
    const height = Math.max(...cells.map((lines) => lines.length));
    return Array.from({ length: height }, (_, line) => {
      const parts = cells.map((lines, i) => (lines[line] ?? '').padEnd(widths[i] ?? 0));
      return `  ${(line === 0 ? step : '').padStart(numberWidth)}${gap}${parts.join(gap)}`.trimEnd();
    });
  });
}

const widthOf = (line: string): number => line.length;

/** Texts on one line where they fit, else on several. */
function wrapped(texts: readonly string[]): string[] {
  const lines: string[] = [];
  for (const text of texts) {
    const before = lines.at(-1);
    if (before !== undefined && before.length + text.length + 2 <= columnMax)
      lines[lines.length - 1] = `${before}; ${text}`;
    else lines.push(text);
  }
  return lines;
}
