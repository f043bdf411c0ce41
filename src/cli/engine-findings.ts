/** The lines of `clew doctor` about what the Docker engine can do. Tests read the same record. */

import type { EngineFeatures } from '../cluster/docker/features.ts';
import { probeEngine } from '../cluster/docker/probe.ts';
import { messageOf } from '../core/errors.ts';
import type { MachineFinding } from '../runner/doctor/machine.ts';

type Feature = Exclude<keyof EngineFeatures, 'nft' | 'enteredBy' | 'delayedBy'>;

const rows: Readonly<Record<Feature, readonly [name: string, detail: string, neededFor: string]>> = {
  files: ['files', 'containers can mount the temporary folder', 'assertions in containers; other files can be copied'],
  addresses: ['addresses', 'containers can be reached directly', '--capture; clients can use a relay instead'],
  processes: ['processes', 'containers can be entered', 'clock faults on servers in containers'],
  mounts: ['mounts', "containers can use Clew's disks", 'the fault power, and disk faults on servers in containers'],
  pause: ['pause', 'containers can be frozen', 'the fault pause'],
  cut: ['partition', 'rules see the packets of containers', 'the fault partition'],
  loss: ['loss', 'its rule loads', 'lost packets'],
  bandwidth: ['bandwidth', 'its rule loads', 'limited bandwidth'],
  delay: ['delay', 'its rule loads', 'delayed packets'],
  reorder: ['reorder', 'its rule loads', 'reordered packets'],
  duplicate: ['duplicate', 'its rule loads', 'duplicated packets'],
};

/** Starts a container, and keeps its image for later tests. */
export async function engineFindings(): Promise<readonly MachineFinding[]> {
  try {
    const { features } = await probeEngine();
    return Object.entries(rows).map(([feature, [name, detail, neededFor]]) => {
      const support = features[feature as Feature];
      return {
        name: `  ${name}`,
        there: support === true,
        detail: support === true ? detail : support,
        neededFor,
        get: '',
      };
    });
  } catch (thrown) {
    return [
      { name: '  containers', there: false, detail: messageOf(thrown), neededFor: 'all tests on Docker', get: '' },
    ];
  }
}
