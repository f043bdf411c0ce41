/**
 * What trials learn from a recording: whether it replays, which requests compete, and where an update meets a limit.
 * Recorded amounts never vary, so only repetition empties an account or fills a quota.
 */

import { familyOf, responseOf } from '../../../check/races/calls.ts';
import { isExpectedRefusal, replayDifference } from '../../../check/races/evidence.ts';
import type { Call } from '../../clients/threads.ts';
import type { ChooserParts } from './choose.ts';
import type { Entry } from './corpus.ts';

const repeatsMax = 21;
/** A search for a limit costs a reset and as many calls as two trials. */
const searches = { everyTrials: 4, max: 5 } as const;

export function recordingSetUp({ run, promises: { operations }, oracle, trial, corpus, prng }: ChooserParts) {
  const searched = new Set<string>();
  let trials = 0;
  const differs = ({ invocation: { f }, completion }: Call): boolean => {
    const operation = operations[f];
    return (
      operation !== undefined && completion !== null && replayDifference(operation, responseOf(completion)) !== null
    );
  };
  return {
    /** Takes note of a call of the plain replay. If it differs, ends the run and returns false. */
    onReplayed(call: Call): boolean {
      const operation = operations[call.invocation.f];
      if (oracle.isSpecification || operation?.recorded === undefined) return true;
      const past = trial.parse(call);
      if (isExpectedRefusal(operation) && !past.hasResult)
        corpus.addRefusal(trial.succeeded(), past, operation.recorded.status);
      if (!differs(call)) return true;
      run.abort.request();
      return false;
    },
    /** Called before each trial. Returns an update whose limit is to be sought now. */
    nextToRepeat(): Entry | undefined {
      if (oracle.isSpecification || ++trials % searches.everyTrials !== 0 || searched.size === searches.max)
        return undefined;
      const left = corpus.updates().filter((f) => operations[f]?.recorded !== undefined && !searched.has(familyOf(f)));
      if (left.length === 0) return undefined;
      const f = prng.pick(left);
      searched.add(familyOf(f));
      return corpus.entriesOf(f)[0];
    },
    /** If there is a limit, later trials race the last call that succeeds. */
    async repeatUntilRefused(perform: () => Promise<Call>): Promise<void> {
      let last: Entry | undefined;
      for (let successes = 0; successes < repeatsMax; successes++) {
        const prefix = [...trial.succeeded()];
        const call = await perform();
        oracle.resets?.onCall(call);
        // A rate limit or a timeout says nothing about the data.
        if (call.completion === null || ['rejected', 'unknown'].includes(responseOf(call.completion).kind)) return;
        if (differs(call)) {
          // The first success has its entry already.
          if (last !== undefined && successes > 1) corpus.aimAt(last, 0);
          return;
        }
        last = { call: trial.parse(call), steps: call.steps ?? [], prefix, fullPrefix: prefix };
      }
    },
  };
}
