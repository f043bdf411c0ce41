/** Executes a plan, and stores the run in a directory: plan, history, trace, verdicts and report. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { compose, type Valid, type Verdict } from '../../../checkers/verdict.ts';
import { failingHistory, forReport } from '../../../reports/run/evidence.ts';
import type { FaultKind } from '../../../nemesis/fault.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { SettingError } from '../../../systems/parts/settings.ts';
import { messageOf, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import { formatOperation } from '../../history/writer.ts';
import { acceptanceOf, type Acceptance, type AcceptedFailures } from '../../store/acceptance.ts';
import { createRunDirectory, linkLatest, makeDirectories, runFile } from '../../store/layout.ts';
import { extensionsOf, formatPlan, isTimed, reactiveOf, type RunPlan } from '../../store/plan.ts';
import type { RunData } from '../../store/read.ts';
import { inStoreOrElsewhere, losses, openRecording } from '../../store/recording.ts';
import type { ResultsRecord } from '../../store/run.ts';
import type { StacksRecord } from '../../store/stacks.ts';
import { openTrace } from '../../store/trace.ts';
import { writeAtomically, writeJson, writePlan } from '../../store/write.ts';
import { describeKept, outlasting, type EvidenceOptions } from '../execute/evidence.ts';
import { executePlan, type Outcome } from '../execute/execute-plan.ts';
import { agreementWatch, type AgreementWatch } from '../check/agreement.ts';
import { picturesBy } from './render-pictures.ts';
import type { Subject } from '../resolve/extensions.ts';
import { classOf, leadingWith, type RunFailure } from '../check/failures.ts';
import { moduleRecords } from '../resolve/modules.ts';
import { withContainers, withInstallation } from '../replay/native-programs.ts';
import type { RunHooks, RunObserver } from '../execute/run-events.ts';
import { clusterOf, disksFor } from '../build/create-cluster.ts';
import { stackRecorder } from '../execute/stuck-nodes.ts';
import { recordOf, type AboutPlan } from './test-record.ts';
import { traceRecords } from './trace-record.ts';
import { writeFullTrace } from '../check/reexecution.ts';
import type { Check } from '../../../checkers/checks.ts';
import { missingChecksVerdict } from '../check/run-checks.ts';
import { faultsOfClasses } from '../../../systems/bad-disk.ts';
import { failuresToAccept } from '../check/causes/accepted-causes.ts';

/** Either a new directory in the store, which `latest` then points to, or the given directory, which is replaced. */
export type RunPlace = { readonly store: string } | { readonly directory: string };

export interface KeepOptions extends Pick<RunHooks, 'confirms'> {
  /** Sends each line that a node prints to the observer. */
  readonly logs?: boolean;
  readonly about?: AboutPlan;
  /** The known failures of this system. */
  readonly accept?: readonly Acceptance[];
  /**
   * The run's position in a series. In a simulated series, only failing runs get a report, and messages in their
   * traces.
   */
  readonly place?: { readonly number: number; readonly total: number };
  /** The checks of the series so far. Its last run has no verdict if a required one has run in none. */
  readonly earlierChecks?: () => readonly Check[];
  readonly signal?: AbortSignal;
  readonly evidence?: EvidenceOptions;
}

export interface RunSummary {
  readonly seed: number;
  readonly directory: string;
  /** The verdict, apart from accepted failures. */
  readonly valid: Valid;
  readonly reason: string | null;
  readonly hash: string | null;
  /** Each class of failure that the run has, with its reason, and the reason for accepting it. Absent if it has none. */
  readonly failures?: readonly { readonly failure: string; readonly reason: string; readonly accepted?: string }[];
  /** Each claim, assertion, checker and kind of fault, with its result. */
  readonly checks?: readonly Check[];
  /** The error that broke the run itself, which then has no verdict; otherwise null. */
  readonly broke: unknown;
  /** Another machine made the run, and sent only its verdict. */
  readonly isVerdictOnly?: boolean;
  /** Present if some data could not be saved: the first error, and the run's data in memory. */
  readonly lost?: { readonly problem: unknown; readonly data: RunData };
}

/** Time for all checkers together; beyond it they answer `unknown`. */
const checkBudgetMs = 60_000;
/** Counts the runs of this process, since several may start in the same millisecond. */
let runsBegun = 0;

/** Rejects only if nothing could start. Every other outcome is recorded in the run's directory. */
export async function keepRun(
  drawn: RunPlan,
  subject: Subject,
  where: RunPlace,
  observer: RunObserver,
  options: KeepOptions = {},
): Promise<RunSummary> {
  const { about = {}, place = { number: 1, total: 1 }, logs = false, accept = [], signal, evidence = {} } = options;
  const plan = drawn.modules === undefined ? { ...drawn, ...(await moduleRecords(extensionsOf(drawn))) } : drawn;
  const { runId, directory, test, lost } = await openRun(plan, subject, where, about, observer);

  const isAlone = place.total === 1;
  const disks = disksFor(scheduledFaults(plan, subject));
  const own = { runId, directory, ...disks, capturesPackets: evidence.capture === true };
  const cluster = await clusterOf(plan, subject, { ...own, trace: isAlone ? 'full' : 'state' });
  const stuck = stackRecorder(cluster);
  const { during, finish } = outlasting(stuck.during, evidence, signal);
  let isRecording = true;
  const recording = openRecording(directory, lost);
  const recordsOf = traceRecords(subject.system, () => (isAlone ? (cluster.state ?? null) : null));
  const agreement = agreementWatch(subject.system, cluster.state ?? null);
  const hooks: RunHooks = {
    observer: lookingAt(agreement, observer),
    place,
    checkBudgetMs,
    ...omitUndefined({ signal, confirms: options.confirms }),
    onOperation: recording.operation,
    onStall: stuck.onStall,
    onEvent(event, atMs) {
      if (!isRecording) return;
      for (const record of recordsOf(event, atMs)) recording.event(record);
      if (logs && event.kind === 'log')
        observer.onEvent({ kind: 'message', level: 'info', text: `${event.node}: ${event.name}` });
    },
  };
  const began = performance.now();
  let outcome: Outcome | null = null;
  let broke: unknown = null;
  try {
    outcome = await executePlan(plan, subject, during, hooks);
  } catch (thrown) {
    broke = thrown instanceof SettingError ? new UsageError(thrown.message) : thrown;
  } finally {
    isRecording = false;
    recording.close();
  }
  const stacks = await stuck.finish(outcome);
  const found = outcome === null ? [] : await failuresToAccept(outcome, subject, observer, options);
  const open = found.find((one) => acceptanceOf(accept, classOf(one)) === undefined);
  const isInvalid = open !== undefined;
  const hasFailed = isInvalid || (outcome === null && !(broke instanceof UsageError));
  const mayStay = hasFailed || (outcome !== null && place.number === place.total);
  const kept = await finish({ runId, directory, hasFailed, mayStay }).catch(
    (thrown: unknown) => void (broke ??= thrown),
  );
  for (const text of describeKept(kept, directory)) observer.onEvent({ kind: 'message', level: 'info', text });
  const { tookMs, hash, history, ...judged } = outcome ?? brokenOutcome(broke, performance.now() - began);
  const checks = [...judged.checks, ...(about.omittedFaults ?? [])];
  // The reason and the report are about the first violation, which must not be an accepted one.
  const verdicts = isInvalid
    ? leadingWith(classOf(open), judged.verdicts)
    : withMissingChecks(judged.verdicts, checks, plan, options);
  const complain = (text: string): void => observer.onEvent({ kind: 'message', level: 'warning', text });
  const pictures = outcome === null ? [] : picturesBy(subject.workload, history, verdicts, complain);
  const { failures, accepted, verdict } = withAcceptances(verdicts, found, accept);
  const results: ResultsRecord = {
    version: 1,
    ...compose(verdicts),
    checks,
    tookMs,
    hash,
    ...(accepted.failures.length === 0 ? {} : { accepted }),
    ...omitUndefined({ kept, coverage: outcome?.situations ?? undefined, roles: outcome?.roles }),
    ...omitUndefined({ polledRoles: outcome?.polledRoles }),
    ...(outcome !== null && outcome.scenarios.length > 0 && { scenarios: outcome.scenarios }),
    ...(pictures.length === 0 ? {} : { pictures }),
    ...(agreement.measured.length === 0 ? {} : { agreement: agreement.measured }),
  };
  const finished = asItCameOut(plan, outcome, open ?? found[0], signal?.aborted === true);
  const installed = withInstallation(finished, cluster.native?.(), complain);
  const known = withContainers(installed, cluster.containerDigests?.(), complain);
  if (known !== plan) await lost.attempt(() => writePlan(directory, known));
  await lost.attempt(() => writeJson(runFile(directory, 'results'), results));
  await lost.attempt(() => writeEvidence(directory, results, stacks));
  if (!isAlone && cluster.kind === 'sim' && results.valid === false) {
    const options = { ...own, trace: 'full' } as const;
    await lost.attempt(async () => recordMessages(plan, subject, await clusterOf(plan, subject, options), directory));
  }
  if (outcome !== null && (isAlone || results.valid === false)) {
    const recorded = { system: subject.system, cluster, startMs: outcome.startMs };
    await lost.attempt(() => writeFullTrace(recorded, outcome.verdicts['invariants'], directory, complain));
  }
  const isReported = isAlone || cluster.kind !== 'sim' || results.valid !== true;
  if (isReported && outcome !== null) await lost.attempt(() => writeListed(directory, known, outcome));
  if (isReported) await lost.attempt(() => report(directory, observer));

  const missing = lost.first();
  const data: RunData = { directory, test, history, results, trace: [], explanation: null, logs: [], notes: [] };
  return {
    seed: plan.seed,
    directory,
    ...verdict,
    hash,
    checks,
    ...(failures.length === 0 ? {} : { failures }),
    broke,
    ...(missing === null ? {} : { lost: { problem: missing, data } }),
  };
}

const brokenOutcome = (error: unknown, ranMs: number) => ({
  verdicts: { run: { valid: 'unknown', reason: `the run broke: ${messageWithPlace(error)}` } as const },
  checks: [],
  tookMs: { run: Math.round(ranMs) },
  hash: null,
  history: [],
});

/** Only for the last run of a test. A schedule from a campaign is one run of many, and need not check everything. */
function withMissingChecks(
  verdicts: Readonly<Record<string, Verdict>>,
  checks: readonly Check[],
  plan: RunPlan,
  { place, earlierChecks }: KeepOptions,
): Readonly<Record<string, Verdict>> {
  const isUndecided = Object.values(verdicts).some(({ valid }) => valid === 'unknown');
  if (isUndecided || !isTimed(plan.course) || place?.number !== place?.total) return verdicts;
  const missing = missingChecksVerdict([...checks, ...(earlierChecks?.() ?? [])]);
  return missing === null ? verdicts : { ...verdicts, 'required-checks': missing };
}

/** Stores what a reactive nemesis did. The run's own plan would react again, and differently if the program has changed. */
async function writeListed(directory: string, plan: RunPlan, outcome: Outcome): Promise<void> {
  if (reactiveOf(plan) === undefined) return;
  await writeAtomically(runFile(directory, 'listed'), formatPlan({ ...plan, ...outcome.listed() }));
}

/** The stacks of stuck nodes, and a failing history that can be checked on its own. */
async function writeEvidence(directory: string, results: ResultsRecord, stacks: StacksRecord | null): Promise<void> {
  if (stacks !== null) await writeJson(runFile(directory, 'stacks'), stacks);
  const failing = failingHistory(results)?.map(formatOperation).join('');
  if (failing !== undefined) await writeAtomically(runFile(directory, 'failing'), failing);
}

/** Makes the run's directory, with the files that are known before it starts. */
async function openRun(plan: RunPlan, subject: Subject, where: RunPlace, about: AboutPlan, observer: RunObserver) {
  const startedAt = new Date();
  const { directory, problem } = await directoryFor(plan, subject, where, startedAt);
  if (problem !== null) {
    const text = `${messageOf(problem)}; the data of this run goes to ${directory}`;
    observer.onEvent({ kind: 'message', level: 'warning', text });
  }
  const lost = losses(problem);
  const runId = `${startedAt.getTime().toString(36)}-${process.pid.toString(36)}-${++runsBegun}`;
  const test = recordOf(plan, subject, { runId, startedAt, directory }, about);
  await lost.attempt(() => writeJson(runFile(directory, 'test'), test));
  await lost.attempt(() => writePlan(directory, plan));
  if ('store' in where && problem === null) await markLatest(where.store, directory, observer);
  return { runId, directory, test, lost };
}

/** No data is lost without the link `latest`, so an error is only a warning. */
export const markLatest = (store: string, directory: string, observer: RunObserver): Promise<void> =>
  linkLatest(store, directory).catch((thrown: unknown) =>
    observer.onEvent({ kind: 'message', level: 'warning', text: messageOf(thrown) }),
  );

/** Marks the accepted failures, and computes the verdict without them. */
function withAcceptances(
  verdicts: Readonly<Record<string, Verdict>>,
  found: readonly RunFailure[],
  accept: readonly Acceptance[],
) {
  const excuseOf = (one: RunFailure): string | undefined => acceptanceOf(accept, classOf(one))?.reason;
  const failures = found.map((one) => ({
    failure: classOf(one),
    reason: one.reason,
    ...omitUndefined({ accepted: excuseOf(one) }),
  }));
  const others = found.filter((one) => excuseOf(one) === undefined);
  const accepted: AcceptedFailures = {
    failures: failures.flatMap(({ failure, accepted: reason }) => (reason === undefined ? [] : [{ failure, reason }])),
    checkers: [...new Set(found.map(({ check }) => check))].filter((name) =>
      others.every(({ check }) => check !== name),
    ),
  };
  const rest = compose(
    Object.fromEntries(Object.entries(verdicts).filter(([name]) => !accepted.checkers.includes(name))),
  );
  return { failures, accepted, verdict: { valid: rest.valid, reason: others[0]?.reason ?? rest.reason ?? null } };
}

/** Compares the replicas at each progress tick. */
const lookingAt = (agreement: AgreementWatch, observer: RunObserver): RunObserver => ({
  onEvent(event) {
    if (event.kind === 'tick') agreement.look(event.timeS);
    observer.onEvent(event);
  },
});

/**
 * Repeats a simulated run to rewrite its trace with messages, which only the failing runs of a series need. `cluster`
 * must keep a full trace.
 */
async function recordMessages(plan: RunPlan, subject: Subject, cluster: Cluster, directory: string): Promise<void> {
  await rm(runFile(directory, 'trace'), { force: true });
  const trace = openTrace(directory);
  const recordsOf = traceRecords(subject.system, () => cluster.state ?? null);
  try {
    await executePlan(plan, subject, cluster, {
      races: 'skip',
      onEvent(event, atMs) {
        for (const record of recordsOf(event, atMs)) trace.write(record);
      },
    });
  } finally {
    trace.close();
  }
}

/** The fault kinds of the plan. */
function scheduledFaults({ course, badDisk }: RunPlan, { faults }: Pick<Subject, 'faults'>): readonly FaultKind[] {
  const all = course.kind === 'drawn' ? course.schedule : course.kind === 'listed' ? course.faults : [];
  const scheduled = new Set([...all.map(({ kind }) => kind), ...faultsOfClasses(badDisk)]);
  return faults.filter(({ name }) => scheduled.has(name));
}

async function directoryFor(
  { seed }: RunPlan,
  { system }: Subject,
  where: RunPlace,
  startedAt: Date,
): Promise<{ readonly directory: string; readonly problem: unknown }> {
  if ('store' in where) {
    return inStoreOrElsewhere(where.store, (store) =>
      createRunDirectory({ store, system: system.name, seed, startedAt }),
    );
  }
  await rm(where.directory, { recursive: true, force: true });
  await makeDirectories(where.directory);
  return { directory: where.directory, problem: null };
}

/** Adds to the plan what only the run could show: its failure, and when it was interrupted. */
function asItCameOut(
  plan: RunPlan,
  outcome: Outcome | null,
  first: RunFailure | undefined,
  isInterrupted: boolean,
): RunPlan {
  if (outcome === null) return plan;
  const { course } = plan;
  const failure = plan.found === undefined ? first : undefined;
  const last = isInterrupted ? outcome.history.findLast(({ type }) => type === 'invoke') : undefined;
  if (failure === undefined && last === undefined) return plan;
  return {
    ...plan,
    ...(last === undefined || course.kind !== 'drawn' ? {} : { course: { ...course, lastCallMs: last.time / 1e6 } }),
    ...(failure === undefined ? {} : { found: { failure: classOf(failure), reason: failure.reason } }),
  };
}

/** Renders the report, the files that it links to, and junit.xml from what the run directory holds. */
export async function report(directory: string, observer: RunObserver): Promise<void> {
  observer.onEvent({ kind: 'phase', phase: 'report' });
  const [{ readRun }, { renderReport }, { renderJunit }, { linkedFiles }] = await Promise.all([
    import('../../store/read.ts'),
    import('../../../reports/run/page.ts'),
    import('../../../reports/text/junit.ts'),
    import('../../../reports/run/linked-files.ts'),
  ]);
  const data = await readRun(directory, forReport);
  await writeAtomically(runFile(directory, 'report'), renderReport(data));
  await writeAtomically(runFile(directory, 'junit'), renderJunit(data));
  for (const [name, render] of linkedFiles(data)) await writeAtomically(join(directory, name), render());
}
