/** Runs the reactive nemesis beside a run's clients, and records its faults in the history. */

import { background, type Background } from '../../nemesis/background.ts';
import type { FaultPlan, ScheduledFault } from '../../nemesis/fault.ts';
import { needSurvives } from '../../nemesis/index.ts';
import { ReactiveDriver, type InjectedFault } from '../../nemesis/reactive/driver.ts';
import { fieldsOf, type Fields } from '../core/json.ts';
import { random } from '../core/random.ts';
import { INTERRUPTED, type Operation } from '../history/operation.ts';
import { isTimed, machinesOf, type DrawnCourse, type ReactiveFaults } from '../store/plan.ts';
import { recoveryTimeoutMs, toleratesMinority } from './replication/majority-progress.ts';
import type { Run } from './run.ts';
import type { Definition } from '../../systems/definition.ts';
import type { SystemFace } from '../../systems/protocol.ts';
import type { ServerSystem } from '../../systems/server.ts';

/**
 * Whether the system gets reactive faults by default. The nodes of a service that keeps its state in other servers have no
 * failover to wait for, and a share of successful operations can be promised only for faults with pauses between them.
 */
export function isReplicated(
  system: SystemFace & Partial<Pick<ServerSystem, 'needs' | 'status' | 'availability'>>,
  nodes: number,
): boolean {
  const isStateless = system.needs !== undefined && system.status === undefined;
  return nodes > 1 && !isStateless && system.availability === undefined;
}

/** Replicated servers with a workload, whose simulated runs take seconds each. `nodes` is null for the system's own sizes. */
export function isServerCluster(system: Definition, nodes: number | null): boolean {
  if (system.systemKind !== 'servers' || system.promises !== undefined || system.compose !== undefined) return false;
  return isReplicated(system, nodes ?? Math.max(...(system.sizes ?? [Infinity])));
}

/** Starts the faults. Returns a function that says whether they are over. */
export function startReactiveFaults(
  run: Run,
  course: DrawnCourse,
  { untilMs, isShuffled = false }: ReactiveFaults,
): () => boolean {
  const { plan, subject, cluster, time, ending } = run;
  const { system } = subject;
  const { view } = run.notes.replication;
  const inject = injector(run);
  const isInitial = ({ kind }: ScheduledFault): boolean =>
    subject.faults.some(({ name, isInborn }) => name === kind && isInborn === true);
  const { needs } = system;
  let isOver = false;
  const work: Background = background(cluster.clock, async (pause) => {
    try {
      const initial: InjectedFault[] = [];
      for (const fault of course.schedule.filter(isInitial)) initial.push(await inject(fault.kind, fault.plan));
      await new ReactiveDriver({
        view,
        pause,
        inject,
        untilMs,
        nowMs: time.nowMs,
        recoveryMs: recoveryTimeoutMs(system),
        backoffMs: () => run.notes.replication.backoffMs(time.nowMs()),
        schedule: course.schedule.filter((fault) => !isInitial(fault)),
        machines: machinesOf(plan).filter(
          (name) => needs?.[name] === undefined || needSurvives(needs[name], 'partition'),
        ),
        random: random(plan.seed, 'episodes'),
        isShuffled,
        isMeasured: isTimed(course),
        toleratesMinority: initial.length === 0 && toleratesMinority(system, view.nodes.length),
      }).run();
      for (const fault of initial) await fault.stop();
    } catch (error) {
      ending.fail(error);
    }
    isOver = true;
  });
  ending.signal.addEventListener('abort', () => void work.stop(), { once: true });
  return () => isOver;
}

/** Starts and stops faults as operations of the nemesis. Once the run is ending, it does and records nothing. */
function injector({ faults: { nemesis }, notes: { log }, time, ending: { signal } }: Run) {
  const nowNs = (): number => Math.round(time.nowMs() * 1e6);
  let pending: Operation | null = null;
  const complete = (completion: Parameters<typeof log.complete>[1]): void => {
    if (pending !== null) log.complete(pending, completion, nowNs());
    pending = null;
  };
  const interrupt = (): void => complete({ type: 'info', value: pending?.value ?? null, error: INTERRUPTED });
  signal.addEventListener('abort', interrupt, { once: true });

  const perform = async (f: string, id: number): Promise<Fields> => {
    if (signal.aborted) return {};
    const operation = { f, value: { id } };
    pending = log.invoke({ type: 'invoke', process: 'nemesis', ...operation, time: nowNs() }, nowNs());
    const completion = await nemesis.invoke(operation);
    complete(completion);
    return fieldsOf(completion.value);
  };
  return async (kind: string, plan: FaultPlan): Promise<InjectedFault> => {
    const id = nemesis.add(kind, plan);
    const { done = null } = await perform(`start-${kind}`, id);
    return {
      done,
      async stop() {
        const { evidence } = await perform(`stop-${kind}`, id);
        return fieldsOf(evidence)['effect'] === 'observed';
      },
    };
  };
}
