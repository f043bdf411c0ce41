/** The parts of a run of trials on a scripted cluster, for tests that make its calls and moves one at a time. */

import { pairsOf } from '../../../src/history/compact-history.ts';
import type { Run } from '../../../src/runner/execute/run.ts';
import { trialFaults } from '../../../src/runner/execute/trials/faults.ts';
import { watchSteps } from '../../../src/runner/execute/trials/steps.ts';
import type { TrialParts } from '../../../src/runner/execute/trials/trial.ts';
import { workloadSource, type WorkloadSource } from '../../../src/runner/execute/trials/workload-source.ts';
import { optionsOf } from '../../../src/runner/execute/workload-options.ts';
import type { Trials } from '../../../src/store/plan.ts';
import type { Script } from '../scripted-cluster.ts';
import { callWatch, constantRandom, inRun, withFaultControl } from '../scripts.ts';

export interface TrialScript extends Script {
  readonly trials?: Partial<Trials>;
}

export type ScriptedParts = TrialParts & { readonly source: WorkloadSource };

/** Each random choice of the trial draws `chance`. */
export function inTrial<Result>(script: TrialScript, chance: number, work: (parts: ScriptedParts) => Promise<Result>) {
  const cluster: Script['cluster'] = (plain) => {
    const own = { ...plain, ...script.cluster?.(plain) };
    return { ...own, ...withFaultControl({ ...callWatch, ...own.faults })(own) };
  };
  const trials = { count: 1, violations: 1, moves: [], faults: {}, ...script.trials };
  return inRun({ ...script, cluster, course: { trials, ...script.course } }, (run) => {
    const { clients } = run;
    const prng = constantRandom(chance);
    const source = workloadSource(run, clients, optionsOf(run, {}), prng);
    watchSteps(run);
    return work({ run, trials, clients, source, prng, faults: trialFaults(run, trials.faults) });
  });
}

/** Such as `write n1 ok`, for each call of a client. */
export const callsIn = ({ history }: Run): readonly string[] =>
  pairsOf(history)
    .filter(({ invocation }) => invocation.process !== 'nemesis')
    .map(({ invocation: { f, node }, completion }) => `${f} ${node} ${completion?.type ?? 'open'}`);
