/** Follows the steps of each call, and wakes the trials when a hold has stopped one. */

import { RunError } from '../../../core/errors.ts';
import type { Run } from '../run.ts';

export function watchSteps({ cluster: { faults, clock }, clients }: Run): void {
  if (faults.calls === undefined) throw new RunError('trials need a server or service in the simulator');
  // A hold is reached within a turn of a program, which must not run the trial's promises.
  const onHeld = (): void => void clock.after(0, clients.wake);
  faults.sites?.listen({ onHeld });
  faults.calls.listen({
    onCall(client, steps) {
      const [name] = client.split(',');
      const call = clients.inFlight().find(({ invocation }) => name === `process ${invocation.process}`);
      if (call !== undefined) call.steps ??= steps;
    },
    onHeld,
  });
}
