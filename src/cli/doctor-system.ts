/** `clew doctor <system>`: prints each step of the check of a definition, and sets the exit code. */

import { count } from '../../reports/format/values.ts';
import { exitCodes, unknownName, UsageError } from '../core/errors.ts';
import { examine, type DoctorHooks } from '../runner/doctor/examine.ts';
import { locateField, type FieldLocation } from '../runner/doctor/locate.ts';
import { isOrdered, orderedSteps, selectionOf, type Fix, type OrderedStep, type Step } from '../runner/doctor/steps.ts';
import { systemModule } from '../runner/resolve/extensions.ts';
import { isModulePath } from '../runner/resolve/module-path.ts';
import { isRemote } from '../runner/resolve/remote-clusters.ts';
import { coloursOf, type Colours } from './colours.ts';
import { Interrupted, interruptible } from './interrupt.ts';
import { shortPath } from './run-output.ts';
import { joinLines, say, stdout } from './terminal.ts';
import { toTestOptions, type TestFlags } from './test.ts';

export interface LocatedStep extends Step {
  readonly fix?: Fix & Partial<FieldLocation> & { readonly file?: string };
}

export interface DoctorJson {
  /** `unknown`: no step has failed, but the check was interrupted, or has judged no history, or none of the selected steps. */
  readonly result: 'passed' | 'failed' | 'unknown';
  readonly exitCode: number;
  readonly interrupted: boolean;
  readonly steps: readonly LocatedStep[];
}

export type SystemFlags = TestFlags & { readonly from?: string; readonly only?: string };

function stepNamed(name: string | undefined): OrderedStep | undefined {
  if (name === undefined || isOrdered(name)) return name;
  throw unknownName('step', name, orderedSteps);
}

export async function checkSystem(system: string, { from, only, ...flags }: SystemFlags): Promise<void> {
  const [first, last] = [stepNamed(only ?? from), stepNamed(only)];
  const isWhole = last === undefined && (first ?? 'start') === 'start';
  const { cluster = 'auto', json = false, logs = false } = flags;
  if (isRemote(cluster) && cluster !== 'kubernetes')
    throw new UsageError(
      `doctor kills all nodes and wipes their disks, so it only runs on this machine: leave out --cluster ${cluster}`,
    );
  const module = await systemModule(system);
  const colours = coloursOf(process.stdout);
  const steps: LocatedStep[] = [];
  const hooks: Omit<DoctorHooks, 'signal'> = {
    onStep(step) {
      const located = isModulePath(system) ? withLocation(step, module) : step;
      steps.push(located);
      if (!json) stdout.write(`${describeStep(located, colours)}\n`);
    },
    onEvent({ kind, node, name }) {
      if (logs && kind === 'log') say(`${node}: ${name}`);
    },
    observer: {
      onEvent(event) {
        if (event.kind === 'message') say(`  … ${event.text}`);
        else if (event.kind === 'phase') say(`  … starting ${event.detail ?? ''}`);
      },
    },
  };
  const interrupted = await interruptible(
    (signal) => examine(toTestOptions(system, flags), { ...hooks, signal }, selectionOf(first, last)),
    say,
  ).then(
    () => false,
    (thrown: unknown) => {
      if (thrown instanceof Interrupted) return true;
      throw thrown;
    },
  );
  const summary = summarize(steps, interrupted, isWhole);
  stdout.write(json ? `${JSON.stringify(summary)}\n` : `\n${describeSummary(summary, isWhole)}\n`);
  process.exitCode = summary.exitCode;
}

function withLocation(step: Step, module: string): LocatedStep {
  const { fix } = step;
  return fix === undefined ? step : { ...step, fix: { ...fix, file: shortPath(module), ...locateField(module, fix) } };
}

function summarize(steps: readonly LocatedStep[], interrupted: boolean, isWhole: boolean): DoctorJson {
  const isEvidence = ({ name, status }: Step): boolean =>
    isWhole ? name === 'history' && status === 'passed' : isOrdered(name) && status !== 'not-checked';
  const isChecked = !interrupted && steps.some(isEvidence);
  const result = steps.some(({ status }) => status === 'failed') ? 'failed' : isChecked ? 'passed' : 'unknown';
  const codes = { passed: exitCodes.valid, failed: exitCodes.invalid, unknown: exitCodes.unknown };
  return { result, exitCode: interrupted ? exitCodes.crash : codes[result], interrupted, steps };
}

const nameWidth = 14;

function describeStep(step: LocatedStep, { green, red, yellow, bold }: Colours): string {
  const { name, status, detail, fix, listing, logs = [] } = step;
  const mark = { passed: green('✓'), failed: red('✗'), warning: yellow('!'), 'not-checked': yellow('–') }[status];
  const text = detail.trim().replaceAll(/\s*\n\s*/g, ' | ');
  const lines = [`${mark} ${name.padEnd(nameWidth)} ${status === 'not-checked' ? 'not checked: ' : ''}${text}`];
  for (const line of listing?.split('\n') ?? []) lines.push(`    ${line}`);
  for (const line of logs) lines.push(`  ${`log of ${line.node}`.padStart(nameWidth - 1)}: ${line.text}`);
  if (fix !== undefined) {
    const { file, line, action = 'change', field, group, advice } = fix;
    const place = file === undefined ? '' : `${file}${line === undefined ? '' : `:${line}`}: `;
    const what = `${place}${action} "${field}"${group === undefined ? '' : ` of ${group}`}`;
    lines.push(`  ${'fix'.padStart(nameWidth - 1)}: ${bold(what)}: ${advice}`);
  }
  return joinLines(lines);
}

function describeSummary({ result, interrupted, steps }: DoctorJson, isWhole: boolean): string {
  const total = (status: Step['status']): number => steps.filter((step) => step.status === status).length;
  const totals = `${total('passed')} passed, ${total('failed')} failed, ${count(total('warning'), 'warning')}, ${total('not-checked')} not checked`;
  const { name = 'start' } = steps.find(({ status }) => status === 'failed') ?? {};
  const option = isOrdered(name) && name !== 'start' ? ` with "--from ${name}"` : '';
  const ready =
    total('warning') > 0
      ? 'Read the warnings before a test with faults.'
      : 'The definition is ready for a test with faults.';
  const conclusions = {
    passed: isWhole ? ready : 'The other steps were left out.',
    failed: `Fix the first failure, and run this again${option}: the steps that depend on it were left out.`,
    unknown: `${isWhole ? 'No history was judged' : 'No selected step could be checked'}, so this is no pass.`,
  };
  return `${totals}. ${interrupted ? 'Interrupted before the end.' : conclusions[result]}`;
}
