/**
 * Finds the servers that do not come up again once the faults have ended. A restart policy excuses each single exit, and
 * clients may never miss a worker or one replica.
 */

import type { ServerSystem } from '../../definitions/server.ts';
import type { ProjectContainers, RestartState, ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import { crashOutput, describeOutput, type CrashOutput } from '../../core/crash-output.ts';

const pollMs = 250;
/** Docker, too, takes a start for successful after this time. */
const stableMs = 10_000;
/** Docker's longest delay before a restart. */
const backoffMaxMs = 60_000;
/** A server may exit until its peers have recovered, or until a lease of its former process has expired. */
const recoveryMinS = 30;
const healthPauseMaxMs = 10_000;

interface RestartOptions {
  readonly system: ServerSystem;
  readonly site: Site<ServerMachines>;
  readonly stateOfNode: (node: string) => RestartState | null;
  readonly signal: AbortSignal;
}

interface Failure {
  readonly problem: string;
  /** Of a service that is no node, there is only text. */
  readonly output: string | CrashOutput;
}

function recoveryMsOf({ recoversWithinS = 0, compose }: ServerSystem): number {
  const ofTests = compose?.tests?.commands.map(({ recoveryS }) => recoveryS) ?? [recoveryMinS];
  return 1000 * Math.max(recoversWithinS, ...ofTests);
}

/** See `Cluster.checkRestarts`. */
export async function checkRestarts(options: RestartOptions): Promise<void> {
  const { system, site, stateOfNode } = options;
  const containers = system.compose?.tests && site.machines.containers;
  const report = (service: string, failure: Failure | null): void => {
    if (failure === null) return;
    const { problem, output } = failure;
    if (typeof output === 'string') site.emit(service, 'crash', problem, output);
    else site.emit(service, 'crash', problem, describeOutput(output), { output });
  };
  const nodes = site.machines.all.map(async ({ name }) => {
    const loop = await findLoop(options, () => Promise.resolve(stateOfNode(name)));
    report(name, loop ?? (containers ? await checkHealth(options, containers, name) : null));
  });
  const bystanders = containers?.bystanders.map(async ({ name }) => {
    report(name, await findLoop(options, () => containers.restartStateOf(name)));
  });
  await Promise.all([...nodes, ...(bystanders ?? [])]);
}

async function findLoop(
  { system, site: { clock }, signal }: RestartOptions,
  readState: () => Promise<RestartState | null>,
): Promise<Failure | null> {
  const recoveryMs = recoveryMsOf(system);
  const deadline = clock.now() + recoveryMs;
  while (!signal.aborted) {
    const state = await readState();
    // A worker may exit after each batch.
    if (state === null || state.exit?.status === 'code 0') break;
    const { startedAtMs, exit } = state;
    const isOverdue = clock.now() > deadline + backoffMaxMs + stableMs;
    if (exit === null && (isOverdue || clock.now() - startedAtMs >= stableMs)) break;
    if (exit !== null && (isOverdue || startedAtMs >= deadline))
      return {
        problem: `it still exits with ${exit.status} after each restart, despite ${recoveryMs / 1000} s without faults`,
        output: exit.output,
      };
    await clock.sleep(pollMs);
  }
  return null;
}

async function checkHealth(
  { system, site: { clock, look }, signal }: RestartOptions,
  containers: ProjectContainers,
  service: string,
): Promise<Failure | null> {
  const health = containers.healthCheckOf(service);
  if (health === null || look(service).starts <= 1) return null;
  const { argv, timeoutMs } = health;
  const withinMs = Math.max(recoveryMsOf(system), health.withinMs);
  const deadline = clock.now() + withinMs;
  // A node that stays down has crashed, or a fault excuses its exit.
  const isAlive = (): boolean => look(service).status !== 'down' || look(service).isRestarting;
  for (let attempt = 0; isAlive() && !signal.aborted; attempt++) {
    const isLast = clock.now() >= deadline;
    const status = await containers.exec({ service, argv, timeoutMs, seed: attempt, line: () => undefined });
    if (status === 'code 0') break;
    if (isLast)
      return {
        problem: `its health check still fails after a restart, despite ${Math.round(withinMs / 1000)} s without faults`,
        output: crashOutput(look(service).printed),
      };
    await clock.sleep(Math.min(healthPauseMaxMs, pollMs * 2 ** attempt));
  }
  return null;
}
