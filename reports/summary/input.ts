/** The input of a report page, built from either a Clew run or an imported history. */

import type { Measured } from '../../checkers/data/data-checker.ts';
import type { Picture } from '../../checkers/picture.ts';
import type { Composed } from '../../checkers/verdict.ts';
import { healingOf } from '../../src/history/nemesis-record.ts';
import type { History } from '../../src/history/operation.ts';
import { clewCommand, quote } from '../../src/core/shell.ts';
import type { NodeLog, RunData } from '../../src/store/read.ts';
import type { ExplanationRecord } from '../../src/store/explanation.ts';
import {
  type ResultsRecord,
  type ActivitiesIdiom,
  type Rules,
  type TestRecord,
  type TraceRecord,
  type World,
  type ScenarioPeriod,
} from '../../src/store/run.ts';
import { isOwnSystem } from './clocks.ts';
import { debugCommand, runArguments, type DebugTarget } from './debug-command.ts';
import { withDivergedRead } from './diverged-read.ts';
import type { ShownRun } from './shown-run.ts';
import type { Summary, Summarised } from './summary.ts';
import { failingHistory } from './evidence.ts';
import { isMeasured } from './chart-points.ts';
import { faultIntervals, describeTraitors } from './fault-intervals.ts';
import { html, type Html } from '../html/html.ts';
import { endOf } from './operations.ts';
import { inUtc, count, duration, number, shorten, value } from '../format/values.ts';
import { isObject } from '../../src/core/json.ts';
import type { LineLabel } from '../../src/history/line-label.ts';

export const settingsFact = 'Settings';

type Line = readonly [name: string, text: string];
/** `varies`: it differs between any two runs, so a comparison leaves it out. */
export type Setting = readonly [name: string, text: string, varies?: 'varies'];

export interface ReportInput extends Omit<Summarised, 'results'> {
  /** Null when there is no verdict. */
  readonly results: Composed | null;
  /** As `results.json` has it, which may be damaged. */
  readonly kept?: ResultsRecord['kept'];
  readonly stacks?: RunData['stacks'];
  readonly valuePath?: RunData['valuePath'];
  /** Absent unless the nodes are servers. `records` may be damaged. */
  readonly servers?: { readonly test: TestRecord; readonly records: ResultsRecord['servers'] };
  /** Null for an imported history. */
  readonly workload: string | null;
  readonly ownWorkload?: TestRecord['ownWorkload'];
  /** Timelines drawn by a user's workload or checker. Not validated yet. */
  readonly pictures: readonly Picture[];
  /** The percentage of keys on which replicas agreed, over time; empty if unknown. */
  readonly agreement: readonly Measured[];
  /** Empty where nothing is known of the nodes. */
  readonly nodes: readonly string[];
  /** How the system's activities are drawn; null where it reports none. */
  readonly activities: ActivitiesIdiom | null;
  /** How its tree of blocks is drawn; null where it has none. */
  readonly blocks: ActivitiesIdiom | null;
  /** The nodes' reports of command dependencies, and their labels; null if there are none. */
  readonly dependencies: { readonly words: ActivitiesIdiom; readonly decisions: readonly TraceRecord[] } | null;
  /** The protocol's invariants and the guarantee that they protect; null if unknown. */
  readonly rules: Rules | null;
  /** The trace with all messages, if they were recorded and the run is small enough. */
  readonly recording: { readonly test: TestRecord; readonly records: readonly TraceRecord[] } | null;
  /** The last messages of a passing run that has too many to keep. */
  readonly ending: readonly TraceRecord[];
  readonly logs: readonly NodeLog[];
  /** The result of `clew explain`, if it was run. */
  readonly explanation: ExplanationRecord | null;
  /** Whether the run's schedule was shrunk for its failure, so that each of its operations and faults may matter. */
  readonly isShrunk: boolean;
  /** Empty if the faults were timed or listed, or if no scenarios were recorded. */
  readonly scenarios: readonly ScenarioPeriod[];
  /** Colours of the fault kinds. */
  readonly colours: Readonly<Record<string, string>>;
  /** What the fault kinds do, where that is known. */
  readonly descriptions: Readonly<Record<string, string>>;
  /** False for a history without timestamps, whose times are just line numbers. */
  readonly hasTimes: boolean;
  /** What is missing or cut off, one sentence each. */
  readonly notes: readonly string[];
  readonly title: string;
  /** The line above the verdict: what was tested, and when. */
  readonly about: Html;
  readonly facts: readonly Line[];
  /** The command line that repeats the run or check. */
  readonly command: string;
  /** The `clew explain` command line; null if the run can't be explained, or already was. */
  readonly explainCommand: string | null;
  /** The `clew debug` command line; null unless a simulated run of programs has a node and a moment to look at. */
  readonly debugCommand: (summary: Summary, target?: DebugTarget) => string | null;
  readonly settings: readonly Setting[];
  readonly footer: Html;
}

/** The entries that have this text field; null without a list. A run is untrusted input. */
function entriesWith<Entry>(field: keyof Entry & string, list: readonly Entry[] | undefined): readonly Entry[] | null {
  if (!Array.isArray(list)) return null;
  return (list as readonly Entry[]).filter((entry) => isObject(entry) && typeof entry[field] === 'string');
}

/** `place` is the run's directory, quoted for a command line. */
export function inputOfRun(run: ShownRun & { readonly place?: string }): ReportInput {
  const { place = quote(run.directory), test, history, results, trace, logs, notes, explanation } = run;
  const failing = results === null ? null : failingHistory(results);
  const traitors = describeTraitors(faultIntervals(history, test.nodes));
  const ran = duration(endOf(run));
  const cut = describeCut(run);
  return {
    history,
    results: withDivergedRead(run),
    ...(run.long !== undefined && { long: run.long }),
    workload: test.workload,
    ownWorkload: test.ownWorkload,
    kept: results?.kept,
    stacks: run.stacks,
    valuePath: run.valuePath,
    ...(test.promise !== undefined && { servers: { test, records: results?.servers } }),
    pictures: results?.pictures ?? [],
    agreement: Array.isArray(results?.agreement) ? results.agreement.filter(isMeasured) : [],
    trace,
    killWaitMs: killWaitOf(test),
    term: test.term ?? 'term',
    rules: test.rules ?? null,
    activities: test.activities ?? null,
    blocks: test.blocks ?? null,
    dependencies:
      test.dependencies === undefined || run.decisions === undefined
        ? null
        : { words: test.dependencies, decisions: run.decisions },
    recording: run.course === undefined ? null : { test, records: run.course },
    ending: run.ending ?? [],
    logs,
    explanation,
    isShrunk: isShrunk(test),
    isOwnSystem: isOwnSystem(test.system),
    notes,
    nodes: test.nodes,
    faults: test.faults,
    scenarios: entriesWith('name', results?.scenarios) ?? [],
    // Only servers have a `promise`.
    ...(test.promise !== undefined && { polledRoles: entriesWith('role', results?.polledRoles) }),
    colours: test.colours,
    descriptions: test.descriptions ?? {},
    hasTimes: true,
    lineOf: (index) => index + 1,
    title: `${test.system}, ${test.workload}, seed ${test.seed}`,
    about: html`<strong>${test.system}</strong
      >${test.mutant !== null && html` with the bug <strong>${test.mutant}</strong> planted in it`}, ${test.workload}
      workload, ${inUtc(test.startedAt)}`,
    facts: [
      ['Nodes', `${number(test.nodes.length)} in ${test.cluster}`],
      ...(traitors === '' ? [] : [['Byzantine nodes', traitors] as const]),
      ['Clients', number(clientsOf(run))],
      ['Ran for', cut === null ? ran : `${partOfLimit(test, endOf(run))} (--fail-fast)`],
      // A shrunk run has its own PRNG seed. Used as a campaign seed, that number would give a different run.
      ...(test.command.includes(' replay ') ? [] : [['Seed', String(test.seed)] as const]),
      ...settingFacts(test),
      ...promiseFacts(test),
    ],
    command: test.command,
    explainCommand: explainCommand(run, place),
    debugCommand: (summary, target) => debugCommand(run, summary, place, target),
    checkCommand: (model) => `${clewCommand()} check ${place}/history.jsonl --model ${model}`,
    searchCommand:
      test.mutant === null ? null : `${clewCommand()} fuzz ${quote(test.system)} --mutant ${quote(test.mutant)}`,
    cut,
    settings: settingsOf(run),
    footer: html`Generated by Clew ${test.clew} from ${run.directory}. The full history is in history.jsonl next to this
    page, the verdicts in results.json${failing !== null && ', the minimal failing history in failing.jsonl'}.`,
  };
}

export const killWaitOf = ({ plan }: TestRecord): number | undefined => plan.simulator.process?.killWaitMs;

/** A search records the failure in the schedule that it has shrunk. A drawn plan with a failure is the original run. */
function isShrunk({ plan }: TestRecord): boolean {
  return plan.found !== undefined && plan.course.kind !== 'drawn';
}

/** Shrinking removes operations but keeps the threads, since a thread's number selects its node. */
function clientsOf({ test: { plan, concurrency }, history, long }: ShownRun): number {
  if (plan.course.kind === 'drawn' || long !== undefined) return concurrency;
  return new Set(history.flatMap(({ process }) => (process === 'nemesis' ? [] : process % concurrency))).size;
}

const settingsMax = 160;

/** A run stores only the settings that the user, a mutant or a campaign has chosen. */
function settingFacts({ settings }: TestRecord): readonly Line[] {
  const all = Object.entries(settings).map(([name, chosen]) => `${name}=${value(chosen)}`);
  return all.length === 0 ? [] : [[settingsFact, shorten(all.join(', '), settingsMax)]];
}

/** `--consistency` overrides the model that the servers guarantee. */
function promiseFacts({ promise, consistency }: RunData['test']): readonly (readonly [string, string])[] {
  if (promise === undefined) return [];
  const requested = consistency?.atLeast ?? null;
  return [requested === null ? ['Guarantees', promise.model] : ['Checked against', requested]];
}

/** A slow system may have overrun the default limit. */
const partOfLimit = ({ timeLimitS }: RunData['test'], ns: number): string =>
  ns > timeLimitS * 1e9 ? duration(ns) : `${duration(ns)} of ${duration(timeLimitS * 1e9)}`;

/** Describes a run that `--fail-fast` ended. A run interrupted by Ctrl-C has its own verdict. */
function describeCut({ test, history, results }: RunData): string | null {
  if (test.failFast !== true || results?.valid !== false || healingOf(history) !== undefined) return null;
  const endNs = history.at(-1)?.time ?? 0;
  return `The run ended with its first violation (--fail-fast), after ${partOfLimit(test, endNs)}.`;
}

/** The `clew explain` command for the run in `place`, an already quoted path. */
export function explainCommand({ test, results, explanation }: RunData, place: string): string | null {
  const isOpen = test.cluster === 'sim' && results?.valid === false && explanation === null;
  const source = runArguments(test, place);
  return isOpen && source !== null ? `${clewCommand()} explain ${source}` : null;
}

/** `plain`, or `drawn: wide network, slow disks`. */
export function describeWorld({ kind, traits }: World): string {
  if (kind === 'plain') return kind;
  return `${kind}: ${traits.length === 0 ? 'nothing unusual' : traits.join(', ')}`;
}

function settingsOf(run: ShownRun): readonly Setting[] {
  const { test, results } = run;
  const { tookMs = {}, hash = null } = results ?? {};
  return [
    ['System', test.mutant === null ? test.system : `${test.system}, mutant ${test.mutant}`],
    ['Workload', test.workload],
    ...promiseLines(test),
    ['Cluster', test.clusterReason === '' ? test.cluster : `${test.cluster} (${test.clusterReason})`],
    ...(test.world === undefined ? [] : [['World', describeWorld(test.world)] as const]),
    ['Nodes', test.nodes.join(', ')],
    ['Clients', number(clientsOf(run))],
    ...scheduleLines(test),
    ['Seed', String(test.seed)],
    ...Object.entries(test.settings).map(([name, chosen]): Line => [`Setting ${name}`, value(chosen)]),
    ['Run', test.runId, 'varies'],
    ['Clew', `${test.clew}, Node.js ${test.host.node} on ${test.host.platform}, ${number(test.host.cpus)} CPUs`],
    ...Object.entries(tookMs).map(([part, ms]): Setting => [`Time for ${part}`, duration(ms * 1e6), 'varies']),
    ...(hash === null ? [] : [['Hash of all events', hash, 'varies'] as const]),
  ];
}

function promiseLines({ promise }: TestRecord): readonly Line[] {
  if (promise === undefined) return [];
  const { model, words, source } = promise;
  return [
    ['Guarantee', words === null ? model : `${model}: ${words}`],
    ...(source === null ? [] : [['Source of the guarantee', source] as const]),
  ];
}

/** The rate, time limit and faults, or the size of the schedule if the plan lists them explicitly. */
function scheduleLines(test: TestRecord): readonly Line[] {
  const { rate, timeLimitS, faults, faultIntervalS, plan } = test;
  if (plan.course.kind === 'steps') {
    return [['Schedule', `${count(plan.course.steps.length, 'step')} in schedule.json, and nothing else`]];
  }
  if (plan.course.kind === 'listed') {
    const { operations, faults, settles } = plan.course;
    const listed = `${count(operations.length, 'operation')} and ${count(faults.length, 'fault')} in schedule.json`;
    return [['Schedule', settles ? `${listed}; then final reads, until their results stop changing` : listed]];
  }
  const often =
    plan.course.nemesis === 'scenarios'
      ? ', each until the system had responded'
      : faultIntervalS > 0
        ? `, one about every ${number(faultIntervalS)} s`
        : ', as the plan says';
  return [
    ['Rate', rate === 0 ? 'as fast as the clients can' : `${number(rate)} operations/s over all clients`],
    ['Time limit', `${number(timeLimitS)} s`],
    ['Faults', faults.length === 0 ? 'none' : `${faults.join(', ')}${often}`],
  ];
}

/** An imported history and its verdicts. */
export interface CheckedHistory {
  readonly file: string;
  readonly format: string;
  /** Null if it was checked against several. */
  readonly model: string | null;
  readonly history: History;
  readonly hasTimes: boolean;
  /** Maps an operation's index to its line in the history file, from 1. */
  readonly lineOf: (index: number) => LineLabel;
  readonly results: Composed;
  readonly command: string;
  readonly clew: string;
  readonly tookMs: Readonly<Record<string, number>>;
  /** The original client names by process number, if the history has any. */
  readonly clients?: readonly string[];
  /** Advice, and remarks on how the file was read. */
  readonly notes?: readonly string[];
}

/** No history of real operations is shorter. */
const leastNs = 1000;

export function inputOfHistory(checked: CheckedHistory): ReportInput {
  const { file, format, model, history, lineOf, results, command, clew, tookMs } = checked;
  // Times this small are only a numbering of the operations.
  const hasTimes = checked.hasTimes && (history.at(-1)?.time ?? 0) >= leastNs;
  const processes = new Set(history.map(({ process }) => process)).size;
  return {
    history,
    results,
    hasTimes,
    lineOf,
    workload: null,
    pictures: [],
    agreement: [],
    nodes: [],
    trace: [],
    term: 'term',
    rules: null,
    activities: null,
    blocks: null,
    dependencies: null,
    recording: null,
    ending: [],
    logs: [],
    explanation: null,
    isShrunk: false,
    faults: null,
    scenarios: [],
    colours: {},
    descriptions: {},
    notes: checked.notes ?? [],
    title: file,
    about: html`<strong>${file}</strong>, checked against
      ${model === null ? 'the consistency models' : html`the model <strong>${model}</strong>`}`,
    facts: [
      ['Processes', number(processes)],
      ...(hasTimes ? ([['Lasted', duration(history.at(-1)?.time ?? 0)]] as const) : []),
    ],
    command,
    explainCommand: null,
    debugCommand: () => null,
    checkCommand: () => command,
    searchCommand: null,
    cut: null,
    settings: [
      ['File', file],
      ['Format', format],
      ...(model === null ? [] : [['Model', model] as const]),
      ['Clew', clew],
      ...Object.entries(tookMs).map(([part, ms]): Setting => [`Time for ${part}`, duration(ms * 1e6), 'varies']),
    ],
    footer: html`Generated by Clew ${clew} from ${file}.`,
  };
}
