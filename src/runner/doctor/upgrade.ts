/** Upgrades one node after the other without any other fault, rolls them back, and reads the data after each. */

import type { NodeId } from '../../definitions/protocol.ts';
import { roleOf } from '../../definitions/roles.ts';
import { versionPhases } from '../../definitions/version-phases.ts';
import { shutdownGraceMs, type NodeVersions, type Version } from '../../cluster/faults.ts';
import { machinesOf } from '../../store/plan.ts';
import { objectionTo } from './controls.ts';
import { startPatienceMs, patienceMs, untilServed } from './failovers.ts';
import { canReadAgain, type Session } from './session.ts';
import { failed, passed, seconds, skipped, type Step } from './steps.ts';
import { shortCrash } from '../../../reports/summary/short-reason.ts';

/** For how long clients write before the upgrade. */
const loadMs = 1000;
/** Many clusters switch to a new format only some seconds after their last node was upgraded. */
const beforeRollbackMs = 10_000;

const stepNames = { new: 'upgrade', old: 'rollback' } as const;
const advice: Readonly<Record<Version, string>> = {
  new: 'it has to start the new version on the data of the old one; --logs shows its output. If it does, this may be a bug of the system',
  old: `if the old version can't run on the data of the new one, remove "canRollBack"`,
};

export async function* checkUpgrade(session: Session): AsyncGenerator<Step> {
  const phases = versionPhases(session.system, machinesOf(session.run.plan));
  const nodesTo = (version: Version) => phases.flatMap(({ nodes, to }) => (to === version ? nodes : []));
  const canRollBack = nodesTo('old').length > 0;
  await untilServed(session);
  await session.load(loadMs, () => false);
  const upgraded = await changeAll(session, nodesTo('new'), 'new', !canRollBack);
  yield upgraded;
  if (upgraded.status === 'failed') return;
  if (!canRollBack) {
    yield skipped('rollback', '"upgrade" has no "canRollBack"');
    return;
  }
  await session.cluster.clock.sleep(beforeRollbackMs);
  await session.load(loadMs, () => false);
  yield await changeAll(session, nodesTo('old'), 'old', true);
}

async function changeAll(session: Session, nodes: readonly NodeId[], to: Version, isLast: boolean): Promise<Step> {
  const { run, system } = session;
  const name = stepNames[to];
  const { versions } = session.cluster.faults;
  if (versions === undefined) return skipped(name, 'this cluster has only one version of its nodes');
  const failure = (detail: string, node = nodes[0] ?? '') =>
    failed(name, detail, { field: 'upgrade', group: roleOf(system, node), advice: advice[to] });
  session.retireKeys();
  for (const node of nodes) {
    const problem = await change(session, versions, node, to);
    if (problem !== null) return failure(problem, node);
  }
  const mayRead = isLast || canReadAgain(run.underTest.workload);
  if (mayRead) {
    const unserved = await session.unservedDuring(() => session.finalReads());
    if (unserved !== null) return failure(unserved);
    const { valid = true, reason = '' } = objectionTo(run, session.historySinceSetUp()) ?? {};
    if (valid === false) return failure(`the history is invalid after the ${name}: ${reason}`);
    if (valid !== true) return skipped(name, `the checkers could not decide: ${reason}`);
  }
  const reported = await Promise.all(nodes.map((node) => versions.serving(node)));
  const numbers = [...new Set(reported.flatMap((one) => one?.version ?? []))].join(', ');
  return passed(
    name,
    `${nodes.join(', ')} restarted with the ${to} version${numbers && ` (${numbers})`}${mayRead ? ', and the checkers found no violation' : ''}`,
  );
}

/** Resolves to a clause that says what went wrong, or to null. */
async function change(session: Session, versions: NodeVersions, node: NodeId, to: Version): Promise<string | null> {
  const { faults } = session.cluster;
  const { crashes } = session.run.watchers.failures;
  const timeoutMs = startPatienceMs(session);
  versions.set(node, to);
  const before = await versions.serving(node);
  await faults.shutDown?.(node, shutdownGraceMs);
  await faults.kill(node);
  await faults.start(node);
  const after = await session.poll(
    timeoutMs,
    () => versions.serving(node),
    (state) => state !== null || crashes.length > 0,
  );
  const event = `${node} was started with the ${to} version`;
  const [crash] = crashes;
  if (crash !== undefined)
    return `${crash.node} crashed after ${event}: ${shortCrash(crash.message, crash.program ? [crash.program] : [])}`;
  if (after === null) return `${event}, and was not ready within ${seconds(timeoutMs)}`;
  if (after.version !== null && after.version === before?.version)
    return `${event}, but its status still reports the version ${after.version}`;
  const { atMs, error } = await untilServed(session);
  if (atMs === null) return `no update succeeded within ${seconds(patienceMs(session))} after ${event} (${error})`;
  return session.untilAllServed();
}
