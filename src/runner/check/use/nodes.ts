/** Lists the nodes whose own data no call has shown: no client called them, or another node served their reads. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import { isClaimed } from '../../resolve/claims.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import type { FinishedRun } from '../finished-run.ts';

const servedElsewhere =
  'reads succeeded while the node was down, so they did not show its own copy; call node.host, or add a method "final" that does';

const bypassed =
  'reads succeeded while the node was down, so its client calls another node; call node.host, or add a method "host"';

export function nodeChecks(run: FinishedRun): readonly Check[] {
  const { plan, underTest, watchers } = run;
  // Without a status, those reads were all that the replicas were compared by.
  const isRequired = isClaimed(underTest.system, 'replicas-agree') && !run.supports.readStatus;
  const idle = idleNodes(run);
  const noClient = `no client called it; raise --concurrency to ${plan.nodes.length}`;
  return plan.nodes.flatMap((node): readonly Check[] => {
    if (idle.includes(node)) return [{ ...useCheck('node', node, noClient), isRequired: true }];
    const isElsewhere = watchers.downtimeReads.isServedElsewhere(node);
    if (isElsewhere !== true && watchers.downtimeReads.wasBypassed(node)) return [useCheck('node', node, bypassed)];
    return isElsewhere === null
      ? []
      : [{ ...useCheck('node', node, isElsewhere ? servedElsewhere : null), isRequired }];
  });
}

/** The clients of a protocol find the leader themselves, and a campaign has a client for each server. */
function idleNodes({ plan, kind, supports, history }: FinishedRun): readonly string[] {
  if (kind.name !== 'test' || !supports.observeService || !supports.runPrograms || !isModulePath(plan.system))
    return [];
  const idle = new Set(plan.nodes.slice(plan.concurrency));
  for (let index = 0; index < history.length && idle.size > 0; index++) {
    const { process, node = '' } = history.at(index) ?? {};
    if (process !== 'nemesis') idle.delete(node);
  }
  return [...idle];
}
