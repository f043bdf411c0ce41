/** The statistics of a campaign before its first run. They know what runs should reach, so that they can report what none did. */

import type { Definition } from '../../../definitions/definition.ts';
import { testsWorkload } from '../../../core/tests-workload.ts';
import { isExpectedRefusal } from '../../../runner/check/races/evidence.ts';
import { loadSimulated } from '../../../runner/resolve/extensions.ts';
import { acceptedFor, type Acceptance } from '../../../store/acceptance.ts';
import type { RequestedCampaign, CampaignRecord } from '../../../store/campaign.ts';
import type { DeclaredOperation } from '../../../store/exercised.ts';
import { absentChecks, withRequired } from '../../../store/required-checks.ts';
import { expectedChecks, optionalFaults } from './campaign-checks.ts';
import { expectedPairs } from './expected-pairs.ts';
import { campaignStatistics, type CampaignStatistics } from './statistics.ts';

export async function emptyStatistics(
  options: RequestedCampaign,
  accept: readonly Acceptance[],
  requiredChecks: readonly string[] = [],
): Promise<CampaignStatistics> {
  const { system } = await loadSimulated(options.system, options.settings);
  const sums = campaignStatistics(
    expectedCoverage(system),
    system.figures,
    acceptedFor(accept, system.name),
    declaredOperations(system, options.workload),
    await expectedChecks(options),
    await optionalFaults(options),
    await expectedPairs(options),
  );
  return { ...sums, record: (...parts) => withRequiredChecks(sums.record(...parts), requiredChecks) };
}

function withRequiredChecks(record: CampaignRecord, entries: readonly string[]): CampaignRecord {
  const { checks, runs } = record;
  if (checks === undefined) return record;
  const absent = absentChecks(checks, entries).map((check) => ({ ...check, passed: 0, failed: 0, notChecked: runs }));
  return { ...record, checks: [...withRequired(checks, entries), ...absent] };
}

/** The probes, or `sometimes` statements, that some run should reach. */
const expectedCoverage = (system: Definition): readonly string[] =>
  system.systemKind === 'servers' ? Object.keys(system.promises?.sometimes ?? {}) : (system.coverage ?? []);

function declaredOperations(system: Definition, workload: string | null): readonly DeclaredOperation[] {
  const runsTests =
    workload === null ? system.workloads.every((name) => name === testsWorkload) : workload === testsWorkload;
  const tests = system.compose?.tests;
  if (runsTests && tests !== undefined)
    // A `first` command runs before the history begins.
    return tests.commands
      .filter(({ kind }) => kind !== 'first')
      .map(({ name }) => ({ operation: name, isCommand: true }));
  return Object.entries(system.promises?.operations ?? {}).map(([operation, one]) => ({
    operation,
    ...(isExpectedRefusal(one) && { isExpectedRefusal: true }),
  }));
}
