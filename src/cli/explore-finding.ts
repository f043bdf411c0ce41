/** Confirms a finding of `clew explore` in the simulator, prints it, and stores it as a run. */

import { resolve } from 'node:path';
import { count, number } from '../../reports/format/values.ts';
import { exitCodes, RunError } from '../core/errors.ts';
import type { Event } from '../search/explore/events.ts';
import type { Finding } from '../search/explore/space.ts';
import { livenessTimeoutMs, type Suspicion } from '../search/explore/stuck.ts';
import { runTranscript } from '../search/fuzz/explain/run-transcript.ts';
import { simulate } from '../search/fuzz/execute/simulate.ts';
import { executeAndStore } from '../runner/store/execute-and-store.ts';
import { extensionOptions } from '../runner/resolve/modules.ts';
import { silentObserver } from '../runner/execute/run-events.ts';
import { clewCommand } from '../core/shell.ts';
import { defaults } from '../runner/resolve/test-options.ts';
import { runFile } from '../store/layout.ts';
import { extensionsOf, type RunPlan } from '../store/plan.ts';
import { coloursOf } from './colours.ts';
import type { Exploration } from './exploration.ts';
import { describeReport, printLoss, shortPath } from './run-output.ts';
import { joinLines, stderr, stdout } from './terminal.ts';

/** Reports a safety violation, and returns the exit code. */
export async function reportFinding(
  exploration: Exploration,
  finding: Finding,
  store: string | undefined,
): Promise<number> {
  const { plan, title, text } = await confirmFinding(exploration, finding);
  return storeAndPrint(exploration, plan, { title, text, store }, exitCodes.invalid);
}

/** Reports a state from which no client got a response, and returns the exit code. */
export async function reportSuspicion(
  exploration: Exploration,
  suspicion: Suspicion,
  store: string | undefined,
): Promise<number> {
  const plan = await confirmSuspicion(exploration, suspicion);
  const { text } = await runTranscript(planWith(exploration, suspicion.events), exploration.underTest);
  const title = `Possible liveness bug: after these steps, clients get no response in ${number(livenessTimeoutMs / 1000)} s without faults`;
  return storeAndPrint(exploration, plan, { title, text: text(), store }, exitCodes.unknown);
}

/** Replays the finding in the simulator, and returns its plan, failure and transcript. */
export async function confirmFinding(exploration: Exploration, { why, events }: Finding) {
  const plan = planWith(exploration, events);
  const replayed = await runTranscript(plan, exploration.underTest);
  const [failure] = replayed.outcome.failures;
  if (failure === undefined) throw notConfirmed(exploration, `"${why}"`, events);
  return { plan, title: `violation: ${failure.reason}`, text: replayed.text() };
}

/** Replays the suspected liveness bug in the simulator, including the fault-free period after it. */
export async function confirmSuspicion(exploration: Exploration, { events, after }: Suspicion): Promise<RunPlan> {
  const plan = planWith(exploration, [...events, ...after]);
  const { history } = await simulate(plan, exploration.underTest);
  const requests = requestsIn(planWith(exploration, events));
  if (history.some(({ type, process }) => type === 'ok' && Number(process) >= requests))
    throw notConfirmed(exploration, 'that clients get no response', events);
  return plan;
}

const planWith = ({ plan, space }: Exploration, events: readonly Event[]) =>
  ({ ...plan, course: { kind: 'steps', steps: space.steps(events) } }) as const;

const requestsIn = ({ course }: ReturnType<typeof planWith>): number =>
  course.steps.filter(({ what }) => what === 'request').length;

const notConfirmed = ({ plan }: Exploration, what: string, events: readonly Event[]): RunError =>
  new RunError(
    `found ${what} after ${count(events.length, 'step')}, but the simulator does not confirm it: this is a bug in ${clewCommand()} explore, not in ${plan.system}`,
  );

interface Presentation {
  readonly title: string;
  readonly text: string;
  readonly store: string | undefined;
}

/** Stores and prints the run. Returns `code`, or the crash code if the run could not be stored. */
async function storeAndPrint(
  { underTest }: Exploration,
  plan: RunPlan,
  { title, text, store = defaults.storeDirectory }: Presentation,
  code: number,
): Promise<number> {
  const { directory, lost } = await executeAndStore(plan, underTest, { store: resolve(store) }, silentObserver);
  const { bold, dim, red } = coloursOf(process.stdout);
  const schedule = `${shortPath(runFile(directory, 'schedule'))}${extensionOptions(extensionsOf(plan))}`;
  stdout.write(`${joinLines([red(bold(title))])}\n\n${text.trimEnd()}\n\n`);
  stdout.write(`  ${dim('report')}  ${describeReport(directory)}\n`);
  stdout.write(`  ${dim('again')}   ${clewCommand()} replay ${schedule}\n`);
  if (lost === undefined) return code;
  printLoss(lost.problem, directory, (line) => stderr.write(`${line}\n`));
  return exitCodes.crash;
}
