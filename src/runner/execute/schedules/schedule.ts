/** What differs between the kinds of run in the phases of `executePlan`. Each kind has a file in this folder. */

import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import type { ClientLoad } from '../clients/requests.ts';
import type { FinalPhase } from '../ending/final-phase.ts';

export interface Schedule {
  readonly load: ClientLoad;
  /** Resolves to whether the run goes on. A list has its ending among its calls, and trials end at a violation. */
  injectFaults(): Promise<boolean>;
  /** The faults that begin with the healing, and last through the recovery. Null if the run needs no healing. */
  readonly lasting: readonly Trouble[] | null;
  /** Gives the system its time to serve again. Resolves to whether the final reads follow. */
  recover(): Promise<boolean>;
  finalPhase(): FinalPhase;
}
