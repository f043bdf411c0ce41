/** Faults of disks and damage to files, on a server in a container. */

import { resolve } from 'node:path';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { diskFaults } from '../cluster/disk-faults.ts';
import { system } from '../servers/store-image.ts';
import { inContainers, probedEngine } from './probed-engine.ts';

const { node } = await nodeImage(probedEngine);
const module = resolve(import.meta.dirname, '../servers/store-image.ts');
diskFaults({ system, module, node, platform: inContainers });
