/** The schedule of a run of explicit steps, from `clew explore`. Each request has its own client, which sends it once to one node. */

import type { Generator } from '../../../workloads/generator/generator.ts';
import { NoAnswer } from '../../../cluster/cluster.ts';
import { RunError } from '../../../core/errors.ts';
import type { StepsSchedule } from '../../../store/plan.ts';
import { completionOf } from '../../../workloads/completion.ts';
import { clients } from '../../../workloads/generator/index.ts';
import { stepMs, type RequestStep } from '../../../cluster/steps.ts';
import { unmeasured } from '../../../history/nemesis-record.ts';
import { faultRecorder } from '../fault-records.ts';
import type { Run } from '../run.ts';
import { until } from './generators.ts';

export function stepsGenerator(run: Run, { steps }: StepsSchedule): Generator {
  const { cluster, plan, time, recorder } = run;
  const { fail } = run.abort;
  const recordFault = faultRecorder(run);
  const endMs = (steps.length + 2) * stepMs;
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
      const what = { id: plan.nodes.indexOf(node), kind: 'kill', shape: 'step' };
      if (begins) recordFault('start-kill', { ...what, done: { nodes: [node] } });
      else recordFault('stop-kill', { ...what, evidence: unmeasured });
    },
    missed: run.say,
  });
  played.catch(fail);
  return clients(until(endMs));
}
