/** A cluster of services on simulated machines. Its runs are deterministic. */

import { basename } from 'node:path';
import { withMergedThreads, withoutStacks, type NodeStacks } from '../../core/stacks.ts';
import type { Process } from '../os/process.ts';
import type { Host } from '../os/world.ts';
import type { Cluster, Installation } from '../../cluster/cluster.ts';
import type { UnpackedFiles } from '../../cluster/real-files/packed.ts';
import { RealFiles } from '../../cluster/real-files/view.ts';
import { serverCluster } from '../../cluster/servers/cluster.ts';
import { withMigratedDatabases } from './migrated.ts';
import { servicePlatform, type ServiceRun } from './platform.ts';
import { runsScripts } from './scripts.ts';
import type { ServicePlatformOptions, Simulation } from './simulation.ts';
import type { FunctionCoverage } from '../../cluster/sites.ts';
import type { ValueSearch } from '../../core/value-search.ts';
import { followOn } from '../os/values/follower.ts';
import { nodeDirectory } from './machine.ts';

/** The fields of a plan that decide which real files its programs see. */
interface FileChoices {
  readonly installation?: Installation;
  readonly pack?: UnpackedFiles;
}

export type ServiceCluster = Cluster & ServiceRun & { readonly simulation: Simulation };

async function stacksAt({ name, processes }: Host, mayRun: boolean): Promise<NodeStacks> {
  const dumps = ([...processes] as Process[]).map(async ({ stacks, command, isNodejs }) => {
    if (stacks !== null) return stacks(mayRun);
    const problem = isNodejs
      ? 'a Node.js program has no stack while it waits'
      : "Clew can't read this program's stacks";
    return [withoutStacks(basename(command.argv[0] ?? ''), problem)];
  });
  return { node: name, processes: (await Promise.all(dumps)).flat().map(withMergedThreads) };
}

/** What the programs of a plan see of the real machine. */
export function realFilesFor(
  { installation, pack }: FileChoices,
  { system, module, settings }: Omit<ServicePlatformOptions['deployment'], 'mutant'>,
  isRecording = false,
): RealFiles {
  // Containers have the files of their images.
  if (system.compose !== undefined) return new RealFiles({ module, isRecording });
  const movesProject = !runsScripts(system, module, settings);
  return new RealFiles({ module, isRecording, portable: { movesProject, listings: installation?.listings, pack } });
}

/** Nothing happens until `drive` runs. */
export function simulatedServices(options: ServicePlatformOptions): ServiceCluster {
  const platform = withMigratedDatabases(servicePlatform(options), options);
  const { hash, events, rng, isUp, listens, native, simulation } = platform;
  const statusMs = options.simulator?.os?.statusMs;
  return Object.assign(serverCluster(options, platform, { statusMs }), {
    hash,
    events,
    rng,
    isUp,
    listens,
    native,
    nameRestoredMs: () => Math.min(...simulation.machines.map(({ disk }) => disk.nameRestoredUs() ?? Infinity)) / 1000,
    stacks: (mayRun: boolean) => Promise.all(simulation.machines.map((host) => stacksAt(host, mayRun))),
    followValues: (search: ValueSearch) => followOn(simulation.machines, nodeDirectory, search),
    simulation,
    measureFunctions: (coverage: FunctionCoverage) =>
      void (platform.simulation.world.holds.sites.functionCoverage = coverage),
    endStart: () => platform.simulation.world.sharedStart?.end(),
  });
}
