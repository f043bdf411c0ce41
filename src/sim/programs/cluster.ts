/** A cluster of services on simulated machines. Its runs are deterministic. */

import type { Cluster } from '../../cluster/cluster.ts';
import { serverCluster } from '../../cluster/servers/cluster.ts';
import { withMigratedDatabases } from './migrated.ts';
import { servicePlatform, type ServiceRun } from './platform.ts';
import type { ServicePlatformOptions } from './simulation.ts';
import type { FunctionCoverage } from '../../cluster/sites.ts';

export type ServiceCluster = Cluster & ServiceRun;

/** Nothing happens until `drive` runs. */
export function simulatedServices(options: ServicePlatformOptions): ServiceCluster {
  const platform = withMigratedDatabases(servicePlatform(options), options);
  const { hash, events, rng, isUp, listens, native } = platform;
  const statusMs = options.simulator?.os?.statusMs;
  return Object.assign(serverCluster(options, platform, { statusMs }), {
    hash,
    events,
    rng,
    isUp,
    listens,
    native,
    measureFunctions: (coverage: FunctionCoverage) =>
      void (platform.simulation.world.holds.sites.functionCoverage = coverage),
    endStart: () => platform.simulation.world.sharedStart?.end(),
  });
}
