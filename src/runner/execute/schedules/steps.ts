/** The schedule of a run of explicit steps, from `clew explore`. Each request has its own client, which sends it once to one node. */

import { NoAnswer } from '../../../cluster/cluster.ts';
import { stepMs, type RequestStep } from '../../../cluster/steps.ts';
import { RunError } from '../../../core/errors.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { StepsSchedule } from '../../../store/plan.ts';
import { completionOf } from '../../../workloads/completion.ts';
import type { Run } from '../run.ts';

export async function playSteps(run: Run, { steps }: StepsSchedule): Promise<void> {
  const { cluster, plan, time, recorder, faults, clients } = run;
  const { fail } = run.abort;
  const endMs = (steps.length + 2) * stepMs;
  const restarts = new Map<NodeId, () => void>();
  let requests = 0;
  const ask = async ({ node, client, request }: RequestStep): Promise<void> => {
    const { f, key, value = null } = request;
    const nowNs = (): number => Math.round(time.nowMs() * 1e6);
    const invocation = { process: requests++, f, ...(key === undefined ? {} : { key }), value };
    const begun = recorder.invoke({ type: 'invoke', ...invocation, time: nowNs() }, nowNs(), node);
    try {
      const response = await cluster.connect(node, client).request(request, 2 * endMs);
      recorder.complete(begun, completionOf(request, response), nowNs());
    } catch (thrown) {
      if (!(thrown instanceof NoAnswer)) throw thrown;
      recorder.complete(begun, { type: thrown.sent ? 'info' : 'fail', value, error: thrown.message }, nowNs());
    }
  };
  if (cluster.play === undefined) throw new RunError(`the ${cluster.kind} cluster can't replay a list of steps`);
  const played = cluster.play(steps, {
    ask: (step) => void ask(step).catch(fail),
    crash(node, begins) {
      const id = plan.nodes.indexOf(node);
      if (begins) restarts.set(node, faults.nemesis.report('kill', { nodes: [node] }, { id, shape: 'step' }));
      else restarts.get(node)?.();
    },
    missed: run.say,
  });
  played.catch(fail);
  await clients.sleep(endMs);
}
