/** Lists the disks that faults were meant for, and that held no data. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import { neededBy } from '../../../definitions/server.ts';
import type { DefinitionUse } from '../../../cluster/cluster.ts';
import { baseName } from '../../../history/nemesis-record.ts';
import { plannedFaults } from '../../../store/plan.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import type { FinishedRun } from '../finished-run.ts';

const diskFaults = ['power', 'disk', 'damage'];

/** By the definition or the workload, the nodes need not store anything. */
const mayStoreNothing = ({ underTest: { system, workload } }: FinishedRun): boolean =>
  workload.isStateless === true ||
  system.budget?.amnesia !== undefined ||
  Object.values(system.needs ?? {}).some((needed) => typeof needed !== 'function');

export function diskChecks(run: FinishedRun, { disks }: DefinitionUse): readonly Check[] {
  const { plan, underTest, cluster } = run;
  const hasDiskFaults =
    plan.badDisk !== undefined || plannedFaults(plan).some((kind) => diskFaults.includes(baseName(kind)));
  if (!isModulePath(plan.system) || !hasDiskFaults || mayStoreNothing(run)) return [];
  // All paths of a simulated machine are on its disk.
  const where = cluster.kind === 'sim' ? '' : ' under node.directory';
  const reason = `no file was written${where} after the start, so power cuts and disk faults reached no data`;
  const nodes = [...disks.keys()].filter((node) => !neededBy(underTest.system).includes(node));
  // Some nodes, such as proxies and standbys, rightly store nothing.
  const isUsed = nodes.some((node) => disks.get(node) === true);
  return nodes.map((node) => useCheck('disk', node, isUsed ? null : reason));
}
