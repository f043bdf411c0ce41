/** Gives a real run of a protocol its verdict on the invariants, by executing its inputs again. */

import { invariants } from '../../../checkers/crashes.ts';
import { passOn, type Verdict } from '../../../checkers/verdict.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { count } from '../../history/format.ts';
import type { EarlyEnd } from '../../sim/reexecution/reexecute.ts';

/** `startMs` is the start of the test on the cluster's clock. */
export interface RecordedRun {
  readonly system: Definition;
  readonly cluster: Pick<Cluster, 'inputStreams'>;
  readonly startMs: number;
}

const skip = '--without invariants checks the history alone.';
const advice: Readonly<Record<Exclude<EarlyEnd['cause'], 'limit'>, string>> = {
  gap: `Run the test again. ${skip}`,
  divergence: `Take time and randomness from Env only, and keep no state in modules. ${skip}`,
  error: `Correct the protocol's "inspect" or its invariants. ${skip}`,
};

/** Null if the system has no invariants, or the cluster has recorded no inputs. */
export async function checkInvariants({ system, cluster, startMs }: RecordedRun): Promise<Verdict | null> {
  if (cluster.inputStreams === undefined || system.systemKind !== 'protocol' || system.invariants.length === 0)
    return null;
  const { reexecute } = await import('../../sim/reexecution/reexecute.ts');
  const { inputs, until, violations, earlyEnd } = await reexecute(system, cluster.inputStreams());
  const broken = violations.map(({ at, ...violation }) => ({ ...violation, atMs: at - startMs }));
  const verdict = { ...invariants(broken).check([]), inputs };
  const summary = `Every invariant held after each of the ${count(inputs, 'input')} that the nodes recorded.`;
  const checked = verdict.valid === true ? { ...verdict, ...passOn(inputs, 'input'), summary } : verdict;
  if (earlyEnd === null) return checked;
  const extent = `checked for the first ${(Math.max(0, until - startMs) / 1000).toFixed(1)} s only: ${earlyEnd.reason}`;
  if (earlyEnd.cause === 'limit' || verdict.valid === false)
    return { ...checked, warning: `The invariants were ${extent}.` };
  return { ...verdict, valid: 'unknown', reason: `the invariants were ${extent}`, advice: advice[earlyEnd.cause] };
}
