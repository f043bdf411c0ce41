import { fileURLToPath } from 'node:url';

import { dockerCluster } from '../../src/cluster/docker/platform.ts';
import { conformance } from '../cluster/conformance.ts';
import { serverConformance } from '../cluster/server-conformance.ts';
import { system } from '../servers/store-image.ts';
import { inContainers, probedEngine } from './probed-engine.ts';

conformance('Docker', `conformance-${process.pid}`, (options) => dockerCluster(options, probedEngine));

const module = fileURLToPath(new URL('../servers/store-image.ts', import.meta.url));
serverConformance('Docker with servers', { system, module }, inContainers);
