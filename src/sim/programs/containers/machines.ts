/** Presents the containers of a simulated project as the machines of a cluster. */

import { defaultStartS } from '../../../definitions/server.ts';
import { CommandFailed } from '../../../cluster/faults.ts';
import type { Listener, ServerMachine, ServerMachines } from '../../../cluster/machines/platform.ts';
import { keptLines } from '../../../core/printed.ts';
import { restartsAfter, stopGraceMsOf } from '../../../cluster/servers/compose/project.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { compiled } from '../launch.ts';
import { assertionsAt } from '../machine.ts';
import type { Simulation } from '../simulation.ts';
import { Engine } from './engine.ts';
import { whyDiskUnused } from './file-systems.ts';
import type { ProjectSpec } from './spec.ts';
import { containerDataFiles } from '../../os/fs/data-files.ts';

type ContainerMachines = Pick<ServerMachines, 'all' | 'containers' | 'digests' | 'doubts' | 'failedServices'> & {
  readonly remove: () => void;
};

/** `plain` are the nodes as machines for programs. */
export async function containerMachines(
  simulation: Simulation,
  project: ProjectSpec,
  plain: readonly ServerMachine[],
  listener: Listener,
): Promise<ContainerMachines> {
  const { world, hostOf, deployment } = simulation;
  const { startLinux } = await compiled(world, import('../../linux/start.ts'));
  const startsWithinMs = 1000 * (deployment.system.startsWithinS ?? defaultStartS);
  const options = { simulation, project, startLinux, startsWithinUs: 1000 * startsWithinMs };
  const names = project.containers.map(({ name }) => name);
  const bystanders = names.filter((name) => !plain.some((machine) => machine.name === name));
  const logOf = (name: string) => (text: string) => listener.line(name, text);
  let engine = new Engine(options);
  let bystandersStarted: Promise<unknown> | null = null;
  let commands = 0;

  const asContainer = (machine: ServerMachine): ServerMachine => {
    const { name } = machine;
    const { service = {} } = project.containers.find((spec) => spec.name === name) ?? {};
    let isCreated = false;
    return {
      ...machine,
      whyDiskUnused: async () =>
        whyDiskUnused(
          hostOf(name),
          plain.map((node) => hostOf(node.name)),
        ),
      dataFiles: () => containerDataFiles(hostOf(name).disk),
      write: () => Promise.resolve(),
      terminate: () => engine.stopGracefully(name, 0).then(() => undefined),
      stopGraceMs: stopGraceMsOf(service),
      restartsAfter: (status, restarts) => restartsAfter(service, status, restarts),
      // Only a reset empties containers, and it does so with all of them. Jobs then run again.
      async empty() {
        isCreated = false;
        if (plain.some((other) => other.runs())) return;
        engine.stop();
        engine = new Engine(options);
        bystandersStarted = null;
      },
      async run() {
        await machine.run([]);
        bystandersStarted ??= Promise.all(bystanders.map((other) => engine.supervise(other, logOf(other))));
        const started = engine.start(name, { line: logOf(name), exit: (status) => listener.exit(name, name, status) });
        const isFirst = !isCreated;
        isCreated = true;
        await (isFirst ? Promise.all([started, bystandersStarted]) : started);
      },
      async execute({ command: argv, env, cwd: directory }) {
        const { line, text } = keptLines(logOf(name));
        const request = { service: name, argv, seed: commands++, timeoutMs: startsWithinMs, line };
        const status = await engine.exec(request, omitUndefined({ env, directory }));
        if (status !== 'code 0') throw new CommandFailed(`${argv.join(' ')} ended with ${status}`, text());
        return text();
      },
    };
  };
  return {
    all: plain.map(asContainer),
    digests: project.digests,
    doubts: project.doubts,
    failedServices: async () => bystanders.flatMap((name) => engine.failureOf(name) ?? []),
    containers: {
      bystanders: bystanders.map((name) => ({ name, assertions: assertionsAt(hostOf(name)) })),
      exec: (request) => engine.exec(request),
      async untilHealthy() {
        const awaited = names.filter((name) => hostOf(name).running() || !bystanders.includes(name));
        await Promise.all(awaited.map((name) => engine.untilHealthy(name)));
      },
      healthCheckOf(service) {
        const health = project.containers.find(({ name }) => name === service)?.health ?? null;
        return health && { argv: health.argv, timeoutMs: health.timeoutUs / 1000, withinMs: health.withinUs / 1000 };
      },
      restartStateOf: async (service) => engine.restartStateOf(service),
      hasTraffic: async (service) => hostOf(service).container?.hasTraffic === true,
    },
    remove: () => engine.stop(),
  };
}
