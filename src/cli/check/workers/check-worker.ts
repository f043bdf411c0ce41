/** A worker thread: checks the parts that are assigned to it and reports. */

import { parentPort, workerData } from 'node:worker_threads';
import { checkParts } from '../../../../checkers/linearizability/check-parts.ts';
import { partsIn } from '../../../../checkers/linearizability/part.ts';
import type { Progress } from '../../../../checkers/linearizability/turns.ts';
import { prepareChoice } from '../model-choice.ts';
import { states, type CheckAssignment, type CheckMessage } from './assignment.ts';

/** Interval between progress messages. */
const progressMs = 100;

const assignment = workerData as CheckAssignment;
const post = (message: CheckMessage): void => parentPort?.postMessage(message);
post({ kind: 'report', report: await check(assignment) });

async function check({ model: choice, columns: given, parts, options, deadline, state }: CheckAssignment) {
  const { model, columns } = await prepareChoice(choice, given);
  const now = (): number => performance.now();
  let isMine = false;
  let reportedAt = now();
  return checkParts(
    model,
    partsIn(columns, parts),
    {
      ...options,
      now,
      // The worker that found the failure continues, in order to explain it.
      cancelled: () => !isMine && Atomics.load(state, 0) === states.enough,
      onInvalid(_part, violation) {
        post({ kind: 'violation', violation });
        if (!options.stopAtFirstFailure) return;
        isMine = Atomics.compareExchange(state, 0, states.running, states.enough) === states.running;
      },
      onProgress(progress: Progress) {
        if (now() - reportedAt < progressMs) return;
        reportedAt = now();
        post({ kind: 'progress', progress });
      },
    },
    deadline - performance.timeOrigin,
  );
}
