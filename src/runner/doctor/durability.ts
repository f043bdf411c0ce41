/** Crashes all nodes just after some updates, and reads the data back. */

import { needSurvives, survivedFaults } from '../../../nemesis/index.ts';
import { shorten } from '../../../reports/format/values.ts';
import { shortCrash } from '../../../reports/summary/short-reason.ts';
import { crashLimitOf } from '../../definitions/operator.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { adviceOnOutage, type CrashKind } from '../check/field-advice.ts';
import type { PlannedRun } from '../plan/test-plan.ts';
import { requirementsOf } from '../resolve/requirements.ts';
import { objectionTo } from './controls.ts';
import { startPatienceMs, untilServed } from './failovers.ts';
import type { Session } from './session.ts';
import { passed, skipped, warning, type Step } from './steps.ts';

/** For how long clients write before the crash. */
const loadMs = 1000;
const reasonMax = 200;

/** Whether a test may crash all nodes at once in this way. */
export const survivesOutage = (system: ServerSystem, kind: CrashKind): boolean =>
  survivedFaults(system).some(({ name }) => name === kind || name === `${kind}:all`);

/** Null if the step applies. */
export function whyNoDurability(system: ServerSystem, { plan, underTest }: PlannedRun): string | null {
  if (underTest.workload.isStateless === true) return `the workload ${underTest.workload.name} stores no data`;
  if (system.mayLose === true && requirementsOf(plan, underTest, 0).isWeakerModel) return '"mayLose" allows a loss';
  const isClaimed = survivesOutage(system, 'kill') || survivesOutage(system, 'power');
  return isClaimed ? null : 'the definition does not claim to survive a crash of all nodes';
}

/** As many of each group as a test may crash at once. */
export function crashableNodes(session: Session, kind: CrashKind): readonly NodeId[] {
  const { system } = session;
  return session.groups().flatMap(({ name = '', nodes, isNeeded }) => {
    if (!isNeeded) return nodes.slice(0, crashLimitOf(system, nodes));
    const needed = system.needs?.[name];
    return needed === undefined || needSurvives(needed, kind) ? nodes : [];
  });
}

/** A loss is a warning: it is either the bug that a test is to find, or something that the product does not promise. */
export async function checkDurability(session: Session, kind: CrashKind): Promise<Step> {
  const { run } = session;
  const { crashes } = run.watchers.failures;
  const nodes = crashableNodes(session, kind);
  const event = `after ${kind === 'kill' ? 'a kill' : 'a power cut'} of ${nodes.join(', ')}`;
  const { field, advice } = adviceOnOutage(kind, run.plan.nodes.length);
  const fix = { field, advice: `${advice}. Otherwise this is a bug of the system, and a test gives its report` };
  await untilServed(session);
  await session.load(loadMs, () => false);
  // Later updates would hide the loss of a register's value.
  session.retireKeys();
  const primitives = nodes.map((node) => ({ kind, node }));
  const evidence = () => ({ effect: 'observed', detail: 'exited' }) as const;
  const outage = await run.faults.nemesis.inject({ primitives, evidence, isRecordedUntilOver: true });
  await outage.end();
  const { atMs, error } = await untilServed(session, undefined, startPatienceMs(session), () => crashes.length > 0);
  const [crash] = crashes;
  if (crash !== undefined || atMs === null) {
    const cause = crash && `${crash.node} crashed: ${shortCrash(crash.message, crash.program ? [crash.program] : [])}`;
    const detail = `the cluster did not come back ${event} (${cause ?? error})`;
    // The steps `restart` and `full-outage` find the cause after a kill.
    return kind === 'kill' ? skipped('durability', detail) : warning('durability', detail, fix);
  }
  // Without final reads, only further calls can show what the nodes have forgotten.
  if ((await session.finalReads()).length === 0) await session.load(loadMs, () => false);
  const { valid = true, reason = '' } = objectionTo(run, session.historySinceSetUp()) ?? {};
  if (valid === true) return passed('durability', `the checkers found no violation ${event}`);
  const verdict = valid === false ? 'invalid' : 'unknown';
  return warning('durability', `a test is ${verdict} ${event}: ${shorten(reason, reasonMax)}`, fix);
}
