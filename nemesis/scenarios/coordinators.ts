/** Scenarios for systems in which a coordinator leads each transaction through phases. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { ScenarioContext } from './context.ts';
import { leaderOf, remove } from './steps.ts';

const phasesMax = 3;

/** Waits for a node that has a transaction in this phase. If none reports one, takes the leader with updates in flight. */
async function coordinatorIn(context: ScenarioContext, phase: string | undefined): Promise<NodeId> {
  const { view, load, wait } = context;
  const find = () => view.nodes.find((node) => view.isUp(node) && view.phasesOf(node).some((one) => one === phase));
  await load.untilServed(view.nodes);
  load.start('update', leaderOf(context));
  if (phase !== undefined) await wait.until(() => find() !== undefined, wait.electionMs());
  return find() ?? leaderOf(context);
}

/** The coordinator crashes once in each phase, and stays down until a successor has its unfinished transactions. */
export async function coordinatorCrash(context: ScenarioContext): Promise<void> {
  const { view, load, random } = context;
  const phases = random.shuffle([...view.phases]).slice(0, phasesMax);
  for (const phase of phases.length > 0 ? phases : [undefined]) {
    const coordinator = await coordinatorIn(context, phase);
    const restart = await remove(context, 'crash', [coordinator]);
    await load.untilReplaced([coordinator], true);
    await restart();
  }
}
