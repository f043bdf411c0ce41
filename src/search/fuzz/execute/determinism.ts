/** Runs a plan twice to find the first divergence, and records where programs used the real machine. */

import type { NodeEvent } from '../../../cluster/cluster.ts';
import type { Leak } from '../../../sim/programs/index.ts';
import type { Operation } from '../../../history/operation.ts';
import type { RunPlan } from '../../../store/plan.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { simulate, type SimulateOptions } from './simulate.ts';
import { featuresOfSystem } from '../../../runner/resolve/features.ts';

export interface Divergence {
  /** How many events were the same. */
  readonly after: number;
  /** The last events before the divergence, oldest first. */
  readonly before: readonly string[];
  /** What came next in each run; null at its end. */
  readonly first: string | null;
  readonly second: string | null;
}

const contextLength = 5;

export type Twice = Awaited<ReturnType<typeof runTwice>>;

export async function runTwice(plan: RunPlan, underTest: SystemUnderTest) {
  /** One entry per call site. Protocols have none, since they can't reach the real machine. */
  const leaks: Leak[] = [];
  const { runPrograms } = featuresOfSystem(underTest.system);
  const programs = runPrograms ? await import('../../../sim/programs/index.ts') : null;
  const stop = programs?.watchLeaks((leak) => leaks.push(leak));
  try {
    const first = await eventLogOf(plan, underTest);
    programs?.prepareAgain();
    programs?.migrateAgain();
    const second = await eventLogOf(plan, underTest);
    return { divergence: compare(first, second), leaks };
  } finally {
    stop?.();
  }
}

/** The invocations and completions that a campaign repeats. Most causes of a difference show as programs start. */
const prefixLength = 40;

/** Observes a run through `hooks`. Afterwards, `isRepeatable` runs only its beginning again, and compares the hashes. */
export function prefixCheck(plan: RunPlan, underTest: SystemUnderTest) {
  const watch = (onEnd?: () => void) => {
    const hashes: string[] = [];
    let hash = (): string => '';
    const hooks: SimulateOptions = {
      onHash: (ofRun) => (hash = ofRun),
      onOperation() {
        if (hashes.length < prefixLength && hashes.push(hash()) === prefixLength) onEnd?.();
      },
    };
    return { hashes, hooks };
  };
  const first = watch();
  return {
    hooks: first.hooks,
    /** With the same `options` as the first run, later runs can still skip the start of their programs. */
    async isRepeatable(options: SimulateOptions = {}): Promise<boolean> {
      (await import('../../../sim/programs/index.ts')).prepareAgain();
      const end = new AbortController();
      const second = watch(() => end.abort());
      await simulate(plan, underTest, { ...options, ...second.hooks, signal: end.signal, races: 'skip' });
      return second.hashes.join() === first.hashes.join();
    },
  };
}

type EventLog = Awaited<ReturnType<typeof eventLogOf>>;

/** The events of a run in order, and its hash. For protocols these are node events; for programs, simulator steps. */
async function eventLogOf(plan: RunPlan, underTest: SystemUnderTest) {
  const lines: string[] = [];
  /** The running hash at each line, which also covers content that the lines omit. */
  const marks: number[] = [];
  const ofPrograms: SimulateOptions = {
    onStep(_count, low, describe) {
      lines.push(describe());
      marks.push(low);
    },
  };
  const ofNodes: SimulateOptions = {
    trace: 'full',
    onEvent: (event, atMs) => lines.push(formatEvent(event, atMs)),
    onOperation: (operation) => lines.push(operationSentence(operation)),
  };
  const { hash } = await simulate(
    plan,
    underTest,
    featuresOfSystem(underTest.system).runPrograms ? ofPrograms : ofNodes,
  );
  return { lines, marks, hash };
}

/** Null where both logs are the same. */
function compare(first: EventLog, second: EventLog): Divergence | null {
  const length = Math.max(first.lines.length, second.lines.length);
  for (let i = 0; i < length; i++) {
    if (first.lines[i] === second.lines[i] && first.marks[i] === second.marks[i]) continue;
    const isSaid = first.lines[i] !== second.lines[i];
    const lineOf = ({ lines }: EventLog, which: string): string | null =>
      lines[i] === undefined ? null : `${lines[i]}${isSaid ? '' : ` (${which} content)`}`;
    return {
      after: i,
      before: first.lines.slice(Math.max(0, i - contextLength), i),
      first: lineOf(first, 'one'),
      second: lineOf(second, 'another'),
    };
  }
  if (first.hash === second.hash) return null;
  // The runs differ in something that no trace shows; the hash covers every event.
  const before = first.lines.slice(-contextLength);
  return { after: length, before, first: `hash ${first.hash}`, second: `hash ${second.hash}` };
}

function formatEvent({ node, kind, name, detail }: NodeEvent, atMs: number): string {
  return `${atMs.toFixed(3)} ms  ${node}  ${kind} ${name}${detail === undefined ? '' : ` ${JSON.stringify(detail)}`}`;
}

function operationSentence({ process, type, f, key, value, time }: Operation): string {
  const keyed = key === undefined ? '' : ` ${key}`;
  return `${(time / 1e6).toFixed(3)} ms  process ${process}  ${type} ${f}${keyed} ${JSON.stringify(value)}`;
}
