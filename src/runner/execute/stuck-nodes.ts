/** Takes the stacks of the nodes in a run that got stuck, without changing its hash or its verdict. */

import type { Cluster } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { NodeStacks } from '../../core/stacks.ts';
import type { StacksRecord } from '../../store/stacks.ts';
import { isStall, livenessChecks } from '../check/check-run.ts';
import type { Outcome } from './outcome.ts';

/** These checks give no verdict if nodes stop serving. */
const successChecks = ['stats', 'availability'];

const isStuck = ({ verdicts, failures }: Outcome): boolean =>
  !('interrupted' in verdicts) &&
  (failures.some(({ check, kind }) => livenessChecks.includes(check) || isStall(kind)) ||
    (failures.length === 0 && successChecks.some((name) => verdicts[name]?.valid === 'unknown')));

const needsRun = (nodes: readonly NodeStacks[]): boolean =>
  nodes.some(({ processes }) => processes.some((process) => process.needsRun === true));

/**
 * A simulation stays alive until its run has been judged, so that a JVM can print its threads afterwards. The run must
 * use `during`, whose `stop` leaves it alive, and `finish` must follow whatever happens.
 */
export function stackRecorder(cluster: Cluster) {
  const { stacks } = cluster;
  let stall: { readonly atMs: number; readonly nodes: Promise<readonly NodeStacks[] | null> } | undefined;

  const take = async (outcome: Outcome): Promise<StacksRecord> => {
    const stuck = livenessChecks.flatMap((name) => outcome.verdicts[name]?.stuckNodes ?? []);
    const record = { version: 1, atMs: outcome.lastedMs, stuck, nodes: [] } as const;
    if (stacks === undefined) return { ...record, problem: 'Clew takes them only in the simulator' };
    const early = (await stall?.nodes) ?? null;
    if (stall !== undefined && early !== null && !needsRun(early)) return { ...record, atMs: stall.atMs, nodes: early };
    const atMs = cluster.clock.now() - outcome.startMs;
    try {
      const nodes = await cluster.drive(() => stacks(true));
      return { ...record, atMs, nodes, ...omitUndefined({ stalledAtMs: stall?.atMs }) };
    } catch (thrown) {
      return { ...record, problem: messageOf(thrown) };
    }
  };

  return {
    during: stacks === undefined ? cluster : { ...cluster, stop: () => Promise.resolve() },
    onStall(atMs: number): void {
      if (stacks !== undefined) stall ??= { atMs, nodes: stacks(false).catch(() => null) };
    },
    /** Null unless the run was one of programs, and got stuck. */
    async finish(outcome: Outcome | null): Promise<StacksRecord | null> {
      try {
        return outcome !== null && cluster.runsServers === true && isStuck(outcome) ? await take(outcome) : null;
      } finally {
        if (stacks !== undefined) await cluster.stop();
      }
    },
  };
}
