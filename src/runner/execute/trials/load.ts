/** The load of a run of trials, for its ending: rounds of one call at each node. Before that, trials start each call themselves. */

import { isServerError } from '../../../../checkers/server-errors.ts';
import { drawsMax, withKey, type ClientLoad } from '../clients/requests.ts';
import { callAll, retryMs, type NextCall } from './recovery.ts';
import type { TrialParts } from './trial.ts';

/** It begins with the calls that are `failing`. */
export function loadInRounds(parts: TrialParts, failing?: NextCall): ClientLoad {
  const { run, clients, source } = parts;
  let repeated = failing;
  return {
    async until(isOver, key) {
      const anyCall: NextCall = (thread) => {
        const drawn = source.draw(thread);
        return drawn && withKey(run, drawn, key);
      };
      while (!isOver() && !clients.hasEnded()) {
        await clients.sleep(retryMs);
        const round = await callAll(parts, repeated ?? anyCall);
        // The service may refuse the same call for a good reason from now on.
        if (!round.every(({ completion }) => isServerError(completion))) repeated = undefined;
      }
    },
    during: (work) => work(),
    draw(isWanted, thread) {
      for (let draws = 0; draws < drawsMax; draws++) {
        const drawn = source.draw(thread);
        if (drawn === null || isWanted(drawn)) return drawn;
      }
      return null;
    },
    hasEnded: () => clients.hasEnded(),
    // The source reads the history.
    update: () => undefined,
  };
}
