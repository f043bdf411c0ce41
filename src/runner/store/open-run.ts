/** Makes the directory of a run, with the files that are known before it starts. */

import { rm } from 'node:fs/promises';
import { messageOf } from '../../core/errors.ts';
import type { Acceptance } from '../../store/acceptance.ts';
import { createRunDirectory, linkLatest, makeDirectories, runFile } from '../../store/layout.ts';
import { extensionsOf, type RunPlan } from '../../store/plan.ts';
import { inStoreOrElsewhere, losses } from '../../store/recording.ts';
import type { TestRecord } from '../../store/run.ts';
import { writeJson, writePlan } from '../../store/write.ts';
import type { EvidenceOptions } from '../execute/evidence.ts';
import type { AboutPlan } from '../plan/test-plan.ts';
import type { SystemUnderTest } from '../resolve/extensions.ts';
import { moduleRecords } from '../resolve/modules.ts';
import type { RunHooks, RunObserver } from '../execute/run-events.ts';
import { recordOf } from './test-record.ts';
import type { Check } from '../../../checkers/checks.ts';

/** Either a new directory in the store, which `latest` then points to, or the given directory, which is replaced. */
export type RunPlace = { readonly store: string } | { readonly directory: string };

export interface StoreOptions extends Pick<RunHooks, 'confirms' | 'triesCheckers'> {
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
  /** The checks that `--require-checks` names. */
  readonly requiredChecks?: readonly string[];
  /** False skips the search for the damaged values of a failure, which may repeat the run. */
  readonly followsValues?: boolean;
  readonly signal?: AbortSignal;
  readonly evidence?: EvidenceOptions;
}

/** A run that has its directory. */
export interface OpenedRun extends StoreOptions {
  /** With the hashes of the user's modules. */
  readonly plan: RunPlan;
  readonly underTest: SystemUnderTest;
  readonly about: AboutPlan;
  readonly place: NonNullable<StoreOptions['place']>;
  readonly observer: RunObserver;
  /** Sends a warning to that observer. */
  readonly warn: (text: string) => void;
  /** Labels the containers and namespaces of the run. */
  readonly runId: string;
  readonly directory: string;
  /** The content of `test.json`. */
  readonly test: TestRecord;
  /** Collects the errors of writes, so that the run goes on without its files. */
  readonly writes: ReturnType<typeof losses>;
}

/** Counts the runs of this process, since several may start in the same millisecond. */
let runsBegun = 0;

export async function openRunDirectory(
  drawn: RunPlan,
  underTest: SystemUnderTest,
  where: RunPlace,
  observer: RunObserver,
  options: StoreOptions,
): Promise<OpenedRun> {
  const { about = {}, place = { number: 1, total: 1 } } = options;
  const plan = drawn.modules === undefined ? { ...drawn, ...(await moduleRecords(extensionsOf(drawn))) } : drawn;
  const warn = (text: string): void => observer.onEvent({ kind: 'message', level: 'warning', text });
  const startedAt = new Date();
  const { directory, problem } = await directoryFor(plan, underTest, where, startedAt);
  if (problem !== null) warn(`${messageOf(problem)}; the data of this run goes to ${directory}`);
  const writes = losses(problem);
  const runId = `${startedAt.getTime().toString(36)}-${process.pid.toString(36)}-${++runsBegun}`;
  const test = recordOf(plan, underTest, { runId, startedAt, directory }, about);
  await writes.attempt(() => writeJson(runFile(directory, 'test'), test));
  await writes.attempt(() => writePlan(directory, plan));
  if ('store' in where && problem === null) await markLatest(where.store, directory, observer);
  return { ...options, about, place, plan, underTest, observer, warn, runId, directory, test, writes };
}

async function directoryFor(
  { seed }: RunPlan,
  { system }: SystemUnderTest,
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

/** No data is lost without the link `latest`, so an error is only a warning. */
export const markLatest = (store: string, directory: string, observer: RunObserver): Promise<void> =>
  linkLatest(store, directory).catch((thrown: unknown) =>
    observer.onEvent({ kind: 'message', level: 'warning', text: messageOf(thrown) }),
  );
