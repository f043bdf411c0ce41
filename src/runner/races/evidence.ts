/** Decides whether a run without a violation has tested enough to pass. */

import type { AnyPromises } from '../../../systems/operations/promises.ts';
import { shorten } from '../../../reports/format/values.ts';
import { fieldsOf } from '../../core/json.ts';
import type { Compared } from '../../store/compared.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { Response, Trial } from './calls.ts';

/** With a larger share of undecided trials, the run has no verdict. */
const undecidedShare = 0.25;

const andMore = ({ length }: readonly unknown[]): string => (length > 1 ? ` (and ${length - 1} more)` : '');

const statusOf = (response: Response | undefined): string =>
  response === undefined
    ? 'was never sent'
    : response.kind === 'result'
      ? `got ${Number(fieldsOf(response.value)['status'])}`
      : `got ${shorten('status' in response ? `${response.status} ${response.why}`.trim() : response.why, 160)}`;

/** The first trial of a run makes the requests of a recording in their order. */
function replayProblem({ operations }: AnyPromises, [first]: readonly Trial[]): string | null {
  const wrong = Object.entries(operations).flatMap(([name, { recorded }]) => {
    const response = first?.calls.find(({ f }) => f === name)?.response;
    const isSame = response?.kind === 'result' && fieldsOf(response.value)['status'] === recorded?.status;
    return recorded === undefined || isSame
      ? []
      : [`${name} ${statusOf(response)}, but ${recorded.status} in the recording`];
  });
  return wrong[0] === undefined ? null : `a plain replay of the recording differs: ${wrong[0]}${andMore(wrong)}`;
}

export function missingEvidence(
  { course }: RunPlan,
  promises: AnyPromises,
  trials: readonly Trial[],
  { trials: judged, undecided, ignored }: Compared,
): { readonly reason: string; readonly advice: string } | null {
  if (course.kind === 'drawn') {
    const replay = replayProblem(promises, trials);
    if (replay !== null) {
      const advice =
        'Create the data that the recording relies on in "prepare" or "setup", or leave the request out with "skip".';
      return { reason: replay, advice };
    }
    const calls = trials.flatMap((trial) => trial.calls);
    const never = Object.keys(promises.operations).filter(
      (name) => !calls.some(({ f, response }) => f === name && response.kind === 'result'),
    );
    // An operation that others need is tried most often.
    const triesOf = (name: string): number => calls.filter(({ f }) => f === name).length;
    const [name] = never.toSorted((a, b) => triesOf(b) - triesOf(a));
    if (name !== undefined) {
      const reason = `${name} never succeeded${andMore(never)}: it ${statusOf(calls.find(({ f }) => f === name)?.response)}`;
      const isUnknownPath = calls.every(({ response }) => response.kind === 'refused' && response.status === 404);
      const advice = isUnknownPath
        ? 'All calls got 404: check their paths, or the option "base" of fromOpenApi.'
        : 'Give it valid arguments and the calls that it needs, or leave it out. fromOpenApi has "values" and "skip" for that.';
      return { reason, advice };
    }
    if (judged === 0) return { reason: 'no calls overlapped or met a fault', advice: 'Use at least two clients.' };
  }
  const whole = Object.keys(ignored).filter((path) => ignored[path] === 'everything');
  if (whole[0] !== undefined) {
    const reason = `all of ${whole[0]}${andMore(whole)} is ignored, because it varies even one call at a time`;
    return { reason, advice: 'Let the call return only the parts that depend on the calls before it.' };
  }
  const causes = Object.entries(undecided).toSorted(([, a], [, b]) => b - a);
  const open = causes.reduce((sum, [, times]) => sum + times, 0);
  if (open <= undecidedShare * judged) return null;
  return {
    reason: `${open} of ${judged} trials are undecided, mostly because ${causes[0]?.[0] ?? ''}`,
    advice: 'Turn off rate limits and random behaviour of the service for the test.',
  };
}
