/** The engine of this machine, and the platforms on it. */

import type { ServerOptions } from '../../src/cluster/cluster.ts';
import { probeEngine } from '../../src/cluster/docker/probe.ts';
import { containerPlatform } from '../../src/cluster/servers/containers.ts';

export const probedEngine = await probeEngine();

export const inContainers = (options: ServerOptions) => containerPlatform(options, probedEngine);
