/** Compares the calls of a scenario with the same calls one at a time, if its service has no model. */

import { normalize } from '../../definitions/definition.ts';
import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { neededBy, settingsHere } from '../../definitions/server.ts';
import type { FaultControl } from '../../cluster/faults.ts';
import type { History, Json } from '../../history/operation.ts';
import { longHoldMs, startMs, trialsIn, type Trial, type TrialCall } from '../../runner/check/races/calls.ts';
import { classOfViolation, findingOf } from '../../runner/check/races/findings.ts';
import { initialNoise, checkTrial, type Violation } from '../../runner/check/races/check-trial.ts';
import { Reference } from '../../runner/check/races/reference.ts';
import { referencesOf } from '../../workloads/service/references.ts';
import { serviceWorkload } from '../../workloads/service/workload.ts';
import { withInferredReferences } from './inferred-references.ts';
import type { ServiceScenarioOptions } from './scenario-options.ts';
import { moduleOf } from './service-participants.ts';
import type { ScenarioContext } from './context.ts';

/** The methods that break nothing. */
const harmlessMethods: readonly (keyof FaultControl)[] = [
  'holdCalls',
  'observe',
  'isUp',
  'unsynced',
  'timeouts',
  'dropped',
];

/** Calls `onFault` before each method that injects a fault. */
function observingFaults(faults: FaultControl, onFault: () => void): FaultControl {
  return new Proxy(faults, {
    get(target, name: keyof FaultControl): unknown {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function' || harmlessMethods.includes(name)) return member;
      return (...parameters: readonly unknown[]): unknown => {
        onFault();
        return Reflect.apply(member, target, parameters);
      };
    },
  });
}

/** All calls as one trial. They keep their objects and their pauses, in which something may expire. */
function trialOf(history: History, promises: AnyPromises): Trial | undefined {
  // Calls on one object form one trial.
  const onOneObject = history.map((operation) => ({ ...operation, key: 'the scenario' }));
  const [trial] = trialsIn(onOneObject, { hasObjects: true });
  if (trial === undefined) return undefined;
  const calls = trial.calls.map((call, i): TrialCall => {
    const ended = trial.calls.slice(0, i).filter(({ end }) => end < call.invocation.index);
    const lastEventMs = Math.max(startMs(trial.calls[i - 1] ?? call), ...ended.map(({ endMs }) => endMs));
    const key = history[call.invocation.index]?.key ?? '';
    return {
      ...call,
      scripted: { key, idleMs: startMs(call) - lastEventMs },
      // As in trials, a long hold may cause timeouts.
      isAfterFault: call.isRacing && call.endMs - startMs(call) >= longHoldMs,
    };
  });
  return { ...trial, calls: withInferredReferences(calls, promises) };
}

/** Whether a call may fail one at a time only because the script has computed its argument from an earlier result. */
function mayHaveStaleArgument({ nearest: { order, execution, at } }: Violation): boolean {
  const succeeded = new Set(order.filter((_, i) => execution.responses[i]?.kind === 'result').map(({ f }) => f));
  const isLiteral = (argument: Json): boolean => referencesOf({ args: [argument] }).length === 0;
  return order
    .slice(0, at + 1)
    .some(({ f, args, response }) => response.kind === 'result' && !succeeded.has(f) && args.some(isLiteral));
}

export function sequentialComparison(options: ServiceScenarioOptions, context: ScenarioContext) {
  const { system } = options;
  const promises = system.promises as AnyPromises;
  // Whether a fault may lose data is for the script to say.
  let hasFault = false;
  context.cluster.onEvent(({ kind }) => (hasFault ||= kind === 'crash'));
  const faults = observingFaults(context.cluster.faults, () => (hasFault = true));
  return {
    /** The context for the script. */
    context: { ...context, cluster: { ...context.cluster, faults } },
    /** Throws a ScenarioError if no order explains the history. Returns why it can't tell, if it can't. */
    async check(history: History, accepts: (classes: readonly string[]) => boolean): Promise<string | undefined> {
      const trial = trialOf(history, promises);
      if (trial?.calls.some(({ isRacing }) => isRacing) !== true) return undefined;
      if (hasFault) return 'it has a fault other than a hold';
      const settings = settingsHere(system, options.settings ?? {});
      const reference = new Reference(
        { nodes: context.ids, needs: neededBy(system), mutant: null, settings },
        { system: normalize(system), module: await moduleOf(options), workload: serviceWorkload(promises) },
        { startsFresh: true },
      );
      const verdict = await checkTrial(trial, { promises, reference, noise: initialNoise(promises) }, system);
      if (verdict.kind === 'undecided') return verdict.cause;
      if (verdict.kind !== 'failed') return undefined;
      const { violation } = verdict;
      const { reason } = findingOf(violation, promises);
      if (mayHaveStaleArgument(violation)) return `${reason}: pass the results of earlier calls on unchanged`;
      const failure = classOfViolation(violation);
      if (!accepts([failure])) context.claim('a sequential order explains the responses', `${failure}: ${reason}`);
      return undefined;
    },
  };
}
