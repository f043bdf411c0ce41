/** Starts the programs of servers, and decides whether an exit is a crash. */

import type { NodeId } from '../../definitions/protocol.ts';
import { inEarlierRoles } from '../../definitions/roles.ts';
import { programsOf, type Program, type ServerSystem } from '../../definitions/server.ts';
import { messageOf, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { restartProbe, versionProbe } from '../../core/roles.ts';
import type { NodeVersions, Version } from '../faults.ts';
import type { RestartState, ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site, Software } from '../machines/software.ts';
import { whileStarting } from '../../core/printed.ts';
import type { Members } from './members.ts';
import type { Parts } from './parts.ts';
import { inRoleOrder } from './role-order.ts';
import type { Starts } from './starts.ts';
import type { Supervisor } from './supervisor.ts';
import { crashOutput, isAbnormalExit, describeOutput, type CrashOutput } from '../../core/crash-output.ts';
import type { Doubt } from '../cluster.ts';
import type { GroupRestarts } from './group-restarts.ts';

interface LifecycleOptions {
  readonly system: ServerSystem;
  readonly site: () => Site<ServerMachines>;
  readonly parts: Parts;
  readonly members: Members;
  readonly supervisor: Supervisor;
  readonly groups: GroupRestarts;
  readonly versions: NodeVersions;
  readonly starts: Starts;
  /** Takes a bug in the definition, which leaves the run without a verdict. */
  readonly onMistake: (error: UsageError) => void;
  /** `hasFailed` says whether the node's programs may have seen an error of a real disk. */
  readonly disks: { readonly hasFailed: (node: NodeId) => boolean };
}

/** A server that exits on purpose would often do so again at once. */
const restartDelayMs = 1_000;

type Lifecycle = Pick<Software<ServerMachines>, 'run' | 'ended' | 'restarts' | 'faults'> & {
  /** Null if the node has never exited on purpose, or is down for another reason. */
  readonly restartStateOf: (node: NodeId) => RestartState | null;
  /** The first crash that only a restart policy has excused. */
  readonly excusedCrashes: readonly Doubt[];
};

const withArguments = (program: Program, extra: readonly string[]): Program => ({
  ...program,
  command: [...program.command, ...extra],
  ...(program.simulated && { simulated: withArguments(program.simulated, extra) }),
});

/** A policy is meant for crashes too, so it does not say that this one is intended. */
const doubtAboutCrash = (node: NodeId, status: string, output: CrashOutput): Doubt => ({
  name: 'no-crashes',
  reason: `${node} crashed with ${status}, which only its restart policy excuses; ${describeOutput(output)}`,
});

export function lifecycle({
  system,
  site,
  parts,
  members,
  supervisor,
  groups,
  versions,
  starts,
  onMistake,
  disks,
}: LifecycleOptions): Lifecycle {
  const labels = new Map<NodeId, string | undefined>();
  /** The version of each node's last start. */
  const running = new Map<NodeId, Version>();
  const restartCounts = new Map<NodeId, number>();
  const lastStarts = new Map<NodeId, RestartState>();
  const excusedCrashes: Doubt[] = [];
  const isOnPurpose = (node: NodeId, status: string): boolean => {
    const { machines, look } = site();
    const machine = machines.all.find(({ name }) => name === node) as ServerMachine;
    const { restarts } = parts.of(machine).runs;
    if (restarts === undefined) {
      const { printed } = look(node);
      const isRestarted = machine.restartsAfter?.(status, restartCounts.get(node) ?? 0, printed) ?? false;
      // A service often crashes until those that it needs are up.
      const isUp = starts.hasServed(node) && !supervisor.isStarting(node);
      if (isRestarted && isUp && status !== 'SIGKILL' && excusedCrashes.length === 0 && isAbnormalExit(status, printed))
        excusedCrashes.push(doubtAboutCrash(node, status, crashOutput(printed)));
      return isRestarted;
    }
    if (!starts.hasServed(node)) return false;
    if (typeof restarts !== 'function') return restarts;
    try {
      return restarts({ status, output: look(node).printed.last.join('\n') });
    } catch (thrown) {
      onMistake(new UsageError(`"restarts" threw an error at an exit of ${node}: ${messageOf(thrown)}`));
      return true;
    }
  };
  return {
    excusedCrashes,
    async run(machine, isRestart) {
      const { name } = machine;
      site().emit(name, 'start', 'start');
      lastStarts.set(name, { startedAtMs: site().clock.now(), exit: null });
      members.started(name);
      const { runs, server } = parts.of(machine);
      const version = versions.of(name);
      if (version !== (running.get(name) ?? 'old')) {
        site().emit(name, 'log', `${name} starts with the ${version} version`);
        site().emit(name, 'probe', versionProbe, version);
        await machine.replacePrograms?.();
        running.set(name, version);
      }
      const { run, image } = (version === 'new' ? runs.upgrade : undefined) ?? {};
      const declared = programsOf(run === undefined ? runs : { run }, server, isRestart, members.joined(name));
      const programs = declared.map((program, i) => ({
        ...(i === 0 ? withArguments(program, groups.extraArguments(name)) : program),
        ...omitUndefined({ image }),
      }));
      labels.set(name, programs[0]?.label);
      if (starts.hasServed(name)) supervisor.started(name);
      starts.began(name);
      await parts.run(machine, programs);
    },
    ended(program, how, node) {
      const name = labels.get(node) ?? program;
      const isStarting = !starts.hasServed(node) || supervisor.isStarting(node);
      const crash =
        members.mayEnd(node) && !isAbnormalExit(how, site().look(node).printed)
          ? null
          : `${name} ended by itself with ${how}${isStarting ? whileStarting : ''}`;
      const nodes = site().machines.all.map((machine) => machine.name);
      const unavailable = inEarlierRoles(system, node, nodes).find((one) => starts.stateOf(one).is !== 'ready');
      return { exit: `${name}: ${how}`, crash, ...(isStarting && { isStarting }), ...omitUndefined({ unavailable }) };
    },
    restarts(node, how) {
      if (supervisor.exited(node)) return true;
      if (disks.hasFailed(node)) {
        // A program may notice the error only after the fault has ended.
        supervisor.crashed(node, restartDelayMs, 'exit');
        return true;
      }
      if (!isOnPurpose(node, how)) return false;
      restartCounts.set(node, (restartCounts.get(node) ?? 0) + 1);
      const exit = { status: how, output: crashOutput(site().look(node).printed) };
      lastStarts.set(node, { startedAtMs: 0, ...lastStarts.get(node), exit });
      if (supervisor.crashed(node, restartDelayMs, 'exit')) site().emit(node, 'probe', restartProbe, how);
      return true;
    },
    restartStateOf(node) {
      const { status, isRestarting } = site().look(node);
      const isSupervised = restartCounts.has(node) && !members.mayEnd(node) && (status !== 'down' || isRestarting);
      return isSupervised ? (lastStarts.get(node) ?? null) : null;
    },
    faults: (control) =>
      inRoleOrder(groups.faults(members.faults(supervisor.faults(control))), { system, site, starts }),
  };
}
