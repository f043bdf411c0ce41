/** Completes a definition from its compose project, and makes one for a compose file that has none. */

import { basename } from 'node:path';
import { normalize, type Definition } from '../../../definitions/definition.ts';
import type { ComposeProject, ServerSystem } from '../../../definitions/server.ts';
import { testsWorkload } from '../../../core/tests-workload.ts';
import { messageOf, UsageError } from '../../../core/errors.ts';
import { faultTargets } from './fault-targets.ts';
import { findTests } from './find-tests.ts';
import { nodesOfService } from './replicas.ts';
import { announce, projectSource } from './source.ts';

/** The definition with the names of replicas in place of their services, and with its tests if it has that workload. */
export async function withProject(system: ServerSystem, compose: ComposeProject, module: string): Promise<Definition> {
  const reading = projectSource(module, compose.file);
  // Commands that start nothing work without compose. The cluster reads the project again, and reports the error.
  const { project } = await reading.catch(() => ({ project: { services: {} } }));
  const expand = (services: readonly string[] = []) => services.flatMap((name) => nodesOfService(project, name));
  const nodes = expand(compose.nodes);
  const tests = system.workloads.includes(testsWorkload) ? { tests: await findTests(await reading) } : {};
  return Object.assign(normalize(system), {
    compose: { ...compose, nodes, others: expand(compose.others), ...tests },
    sizes: [nodes.length],
  });
}

/** `file` is absolute. */
export async function definitionOfFile(file: string): Promise<Definition> {
  const source = await projectSource(file, file).catch((thrown: unknown) => {
    throw new UsageError(`cannot read ${file}: ${messageOf(thrown)}`);
  });
  const { commands } = await findTests(source);
  const { services, kinds, warnings } = faultTargets(
    source.project,
    commands.map(({ service }) => service),
  );
  if (services.length === 0) throw new UsageError(`${file} has no service that faults may hit`);
  for (const warning of warnings) announce(warning);
  const system: ServerSystem = {
    name: source.name,
    description: `the services of ${basename(file)}`,
    promise: 'its tests pass',
    workloads: [testsWorkload],
    survives: kinds,
    ready: () => Promise.resolve(),
    client: () => ({}),
  };
  return withProject(system, { file, nodes: services }, file);
}
