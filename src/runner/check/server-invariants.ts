/** Collects what a run knows of the definition's `invariant`, and of the assertions inside its programs. */

import { assertionChecks } from '../../../checkers/assertions.ts';
import type { ServerInvariants } from '../../../checkers/crashes.ts';
import { possiblyLostNodes } from '../../history/nemesis-record.ts';
import type { FinishedRun } from './finished-run.ts';

export function serverInvariants({
  plan,
  rules,
  underTest: { system },
  cluster,
  history,
  watchers,
}: FinishedRun): ServerInvariants {
  const { tests } = cluster;
  const results = cluster.assertions?.();
  const options = {
    isIgnored: plan.without?.includes('invariants') === true,
    // The runs of a campaign take turns, so together they have all commands.
    isPartial: rules.requiresCoverage && tests !== undefined && tests.commands.length < tests.suite.commands.length,
  };
  const assertions = results === undefined ? [] : assertionChecks(results, options);
  if (system.invariant === undefined) return { polled: null, assertions };
  const responding = [...watchers.failures.checkingInvariant];
  const lost = possiblyLostNodes(history);
  const silent = plan.nodes.filter((node) => !responding.includes(node) && !lost.includes(node));
  return { polled: { responding, silent }, assertions };
}
