/** Makes the calls of the ending with the clients of a run of trials. */

import { isServerError } from '../../../../checkers/server-errors.ts';
import type { What } from '../../../workloads/mix.ts';
import { aimed, drawsMax, withKey, type Caller } from '../ending/caller.ts';
import { callAll, retryMs, type NextCall } from './recovery.ts';
import type { TrialParts } from './trial.ts';

/** The load begins with the calls that are `failing`. */
export function trialCaller(parts: TrialParts, failing?: NextCall): Caller {
  const { run, clients, source } = parts;
  const { nodes } = run.plan;
  const hasEnded = (): boolean => run.abort.signal.aborted;
  let repeated = failing;
  const draw = (thread: number, isWanted: (drawn: What) => boolean): What | null => {
    for (let draws = 0; draws < drawsMax; draws++) {
      const drawn = source.draw(thread);
      if (drawn === null || isWanted(drawn)) return drawn;
    }
    return null;
  };
  return {
    hasEnded,
    // There is no load but that of `load`.
    alone: (work) => work(),
    async call(request) {
      const position = nodes.indexOf(request.node);
      const threadAtNode = (): number | undefined => {
        const thread = clients.threadAt(position);
        return thread !== undefined && thread % nodes.length === position ? thread : undefined;
      };
      await clients.until(() => threadAtNode() !== undefined);
      const thread = threadAtNode();
      if (thread === undefined || hasEnded()) return null;
      const { call, isNewSession } = request;
      const what = typeof call === 'function' ? draw(thread, call) : call;
      if (what === null) return null;
      return (await clients.call(thread, { ...aimed(run, what, request), ...(isNewSession && { isNewSession }) }))
        .completion;
    },
    async load(isOver, key) {
      const anyCall: NextCall = (thread) => {
        const drawn = source.draw(thread);
        return drawn && withKey(run, drawn, key);
      };
      while (!isOver() && !hasEnded()) {
        await clients.sleep(retryMs);
        const round = await callAll(parts, repeated ?? anyCall);
        // The service may refuse the same call for a good reason from now on.
        if (!round.every(({ completion }) => isServerError(completion))) repeated = undefined;
      }
    },
  };
}
