/** What a measurement and the check of a fix have shown, and what to do if that is too little. */

import { count } from '../../../../reports/format/values.ts';
import type { Settings } from '../../../definitions/protocol.ts';
import { clewCommand, quote } from '../../../core/shell.ts';
import { checkOf } from '../../../store/failures.ts';
import { settingOptions } from '../../../runner/replay/changed-settings.ts';
import { extensionOptions, type NamedExtensions } from '../../../runner/resolve/modules.ts';
import type { FixCheck } from './check-fix.ts';
import { describeRate, ratesOf, runsNeeded } from './failure-rate.ts';
import type { Measurement } from './measure.ts';

/** What the user has named on the command line, and has to name again. */
interface Named extends NamedExtensions {
  /** They may be the fix, so only `replay` gets them: `keep` measures the bug. */
  readonly settings?: Settings;
}

function commandOn(name: 'keep' | 'replay', run: string, named: Named): string {
  const { system = '', workload = '', faults = [], settings = {} } = named;
  const options = extensionOptions({ system, workload, faults }) + (name === 'replay' ? settingOptions(settings) : '');
  return `${clewCommand()} ${name} ${quote(run)}${options}`;
}

/** Rounded up, as options take it. */
const duration = (seconds: number): string =>
  seconds < 120 ? `${Math.ceil(seconds)}s` : `${Math.ceil(seconds / 60)}m`;

/** With fewer, the lower bound is less than a third of the measured rate. */
const fewFailures = 4;

export function describeMeasurement(
  { plan, fails, runs, checkMs }: Measurement,
  file: string,
  named: NamedExtensions = {},
): readonly string[] {
  const [rate] = ratesOf(plan);
  const again = commandOn('keep', file, named);
  if (rate === undefined) {
    const none = `none of ${count(runs, 'variation')} failed, and without a failure rate this file can't show a fix`;
    return fails
      ? [none, `to measure for longer: ${again} --budget 30m`]
      : [`the run no longer fails; ${none}`, `to measure the rate, on the code with the bug: ${again}`];
  }
  return [
    `${describeRate(rate)}, so a fix has to pass at least ${runsNeeded(rate)}: ${duration(checkMs / 1000)} of CPU time or more${plan.scenario === undefined ? '' : ', and then some runs as large as the one that found the failure'}`,
    ...(rate.failures < fewFailures ? [`a longer measurement makes that check shorter: ${again} --budget 30m`] : []),
  ];
}

/** The conclusion, its details, and what to do without a verdict. `run` is the checked run or file. */
export function describeFix(check: FixCheck, run: string, named: Named = {}): readonly string[] {
  const { valid, undecided, misses, refused, holds, sites, failing } = check;
  return [
    conclusionOf(check),
    ...holds
      .filter(({ was, is }) => was !== is)
      .map(({ before, was, is }) =>
        is === null
          ? `the held call no longer gets to ${before}`
          : `the hold before ${before} has moved from step ${was} to ${is}`,
      ),
    ...sites.map(({ was, is }) =>
      is === null ? `the held node no longer gets to ${was}` : `the hold before ${was} has moved to ${is}`,
    ),
    ...(valid === 'unknown' ? misses : [])
      .slice(0, 3)
      .map((reason) => `a variation does not get to the failure's situation: ${reason}`),
    ...(failing === null ? undecided : []).slice(0, 3).map((reason) => `some variations have no verdict: ${reason}`),
    ...(valid === true && refused.length > 0
      ? [`some calls of ${refused.join(', ')} are now refused, during a fault or after a conflicting call`]
      : []),
    ...(failing === null ? evidenceOf(check, run, named) : []),
  ];
}

/** A failing variation becomes the latest run, but the measured rate stays with `run`. */
export const describeReplayedFix = (check: FixCheck, run: string, named: Named): readonly string[] => [
  ...describeFix(check, run, named),
  ...(check.failing === null ? [] : [`to check your next fix: ${commandOn('replay', run, named)}`]),
];

function conclusionOf({ valid, failure, tried, passed, isOutOfTime, isMeasured, failing }: FixCheck): string {
  if (failing !== null) {
    const found = failing.found?.failure ?? failure;
    return checkOf(found) === checkOf(failure)
      ? `"${failure}" is not fixed: variation ${tried} fails with "${found}"`
      : `"${failure}" did not show, but variation ${tried} fails with "${found}"`;
  }
  const passes = `${passed === tried ? '' : `${passed} of `}${count(tried, 'variation')} passed`;
  if (valid === true) return `"${failure}" ${isMeasured ? 'is gone' : 'did not recur'}: ${passes}`;
  return `"${failure}" may still be there: ${passes}${isOutOfTime ? ', and there was no time for the others' : ''}`;
}

function evidenceOf({ valid, isMeasured, evidence, isOutOfTime, originalSize }: FixCheck, run: string, named: Named) {
  const [keep, replay] = [commandOn('keep', run, named), commandOn('replay', run, named)];
  if (!isMeasured) {
    return [
      'that does not show a fix, since it was not measured how often they failed with the bug',
      `to measure that, on the code with the bug: ${keep}`,
    ];
  }
  if (evidence === null) {
    return [
      isOutOfTime
        ? `to try them all: ${replay} --budget 30m`
        : `its failure rate was measured only with the holds in their old places; to measure for longer, on the code with the bug: ${keep} --budget 30m`,
    ];
  }
  const { rate, needed, passed, neededS } = evidence;
  const measured = `with the bug, ${describeRate(rate)}`;
  const size =
    originalSize === null
      ? []
      : [`${count(originalSize.passed, 'run')} passed on the original ${originalSize.nodes} nodes`];
  if (valid === true) return [`${measured}, so ${needed} had to pass`, ...size];
  return [
    `${measured}, so ${needed} have to pass in that situation, and ${passed} did`,
    ...size,
    isOutOfTime
      ? `to try them all: ${replay} --budget ${neededS === undefined ? '30m' : duration(1.5 * neededS)}`
      : 'the others did not get there, or had no verdict or an accepted failure, which may hide this one: fix that first',
  ];
}
