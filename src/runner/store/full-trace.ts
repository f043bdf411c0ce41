/** Gives a real run of a protocol its full trace, by executing its inputs again. */

import { rm } from 'node:fs/promises';
import type { Verdict } from '../../../checkers/verdict.ts';
import { runFile } from '../../store/layout.ts';
import { openTrace } from '../../store/trace.ts';
import { traceRecords } from './trace-record.ts';
import type { RecordedRun } from '../check/reexecution.ts';

/** Replaces the trace in `directory` by one with messages and node states, if the cluster has recorded inputs. */
export async function writeFullTrace(
  { system, cluster, startMs }: RecordedRun,
  verdict: Verdict | undefined,
  violationNs: number | null,
  directory: string,
  warn: (text: string) => void,
): Promise<void> {
  if (cluster.inputStreams === undefined || system.systemKind !== 'protocol') return;
  const { reexecute } = await import('../../sim/reexecution/reexecute.ts');
  await rm(runFile(directory, 'trace'), { force: true });
  const trace = openTrace(directory, { violationNs });
  try {
    // Invariants are checked again only to mark their violations.
    const traced = verdict?.valid === false ? system : { ...system, invariants: [] };
    const { earlyEnd } = await reexecute(traced, cluster.inputStreams(), (state) => {
      const recordsOf = traceRecords(system, () => state, violationNs);
      return (event) => {
        for (const record of recordsOf(event, event.at - startMs)) trace.write(record);
      };
    });
    if (earlyEnd !== null) warn(`the trace lacks the later messages of this run: ${earlyEnd.reason}`);
  } finally {
    trace.close();
  }
}
