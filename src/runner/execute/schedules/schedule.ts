/** Runs each kind of schedule: makes its calls, and injects its faults. */

import type { NodeId } from '../../../definitions/protocol.ts';
import { clients } from '../../../workloads/generator/index.ts';
import { FinalClients } from '../ending/final-clients.ts';
import { inBackground } from '../ending/steady-ending.ts';
import { withInterpreter, type ClientOptions } from '../interpreter.ts';
import type { Run } from '../run.ts';
import { withTrialClients } from '../trials/clients.ts';
import { runTrials } from '../trials/run-trials.ts';
import { optionsOf } from '../workload-options.ts';
import { unless } from './generators.ts';
import { listedGenerator } from './listed.ts';
import { steadySchedule } from './steady.ts';
import { stepsGenerator } from './steps.ts';

export interface RunnableSchedule {
  /**
   * Runs the load and the faults, heals, lets the system recover, and makes the final reads. Resolves to the clients for
   * the rest of the ending. Null if there is no rest: a list has those calls already, and trials end at a violation.
   */
  runToFinalReads(): Promise<FinalClients | null>;
}

/** Sets up the clients, gives `work` the schedule of the run's plan, and closes the clients whatever happens. */
export function withSchedule(run: Run, work: (schedule: RunnableSchedule) => Promise<void>): Promise<void> {
  const { course } = run.plan;
  const options = clientOptions(run);
  if (course.kind !== 'drawn') {
    const generator = course.kind === 'listed' ? listedGenerator(run, course) : stepsGenerator(run, course);
    return withInterpreter(options, (follow) => work({ runToFinalReads: () => follow(generator).then(() => null) }));
  }
  const { trials, mix } = course;
  if (trials !== undefined)
    return withTrialClients(run, options, (trialClients) =>
      work({ runToFinalReads: () => runTrials(run, trials, mix, trialClients) }),
    );
  const { generator, caller } = steadySchedule(run, course);
  return withInterpreter(options, (follow) => {
    const withCaller: FinalClients['withCaller'] = (calls) => {
      const isDone = inBackground(run, () => caller.alone(() => calls(caller)));
      return follow(clients(unless(isDone, caller.generator())));
    };
    const finalClients = () => new FinalClients(run, { follow, withCaller, options: optionsOf(run, mix) });
    return work({ runToFinalReads: () => follow(generator).then(finalClients) });
  });
}

function clientOptions(run: Run): ClientOptions {
  const { plan, underTest, cluster, faults } = run;
  const { nodes, concurrency, seed } = plan;
  const { workload } = underTest;
  return {
    clock: cluster.clock,
    startMs: run.time.startMs(),
    concurrency,
    open(thread, process) {
      const node = nodes[thread % nodes.length] ?? '';
      const clientView = { ...cluster, connect: (to: NodeId) => cluster.connect(to, `process ${process}`) };
      return { node, client: workload.open(clientView, node, process) };
    },
    nemesis: {
      invoke(operation) {
        if (operation.f === 'heal') run.emit({ kind: 'phase', phase: 'heal' });
        return faults.nemesis.invoke(operation);
      },
    },
    clientFaults: faults.clientFaults,
    seed,
    record: run.recorder,
    log: run.say,
    signal: run.abort.signal,
  };
}
