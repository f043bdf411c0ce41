/** The record of what an engine can do for this process, and the faults that follow from it. `probe.ts` fills it in. */

import { realProcesses, type Capabilities, type PacketCapability } from '../faults.ts';
import type { Engine } from './engine.ts';

/** True, or the reason why not, with a step that helps. */
export type Support = true | string;

export interface EngineFeatures extends Readonly<Record<'cut' | 'pause' | PacketCapability, Support>> {
  /** Containers can mount this process's temporary folder. Otherwise files go through the engine's API. */
  readonly files: Support;
  /** Containers also see the file systems that this process mounts there, such as disks that can lose power. */
  readonly mounts: Support;
  /** This process can connect to the addresses of containers. Otherwise connections go through a relay. */
  readonly addresses: Support;
  /** This process can enter the namespaces of containers, and change the memory of their processes. */
  readonly processes: Support;
  /** Where `nft` runs: beside this process, or in a container on the engine's own network. */
  readonly nft: 'host' | 'sidecar';
  /** Who changes the network namespaces of nodes: this process, or the containers of `packet-helper.ts`. */
  readonly enteredBy: 'host' | 'helper';
  readonly delayedBy: 'netem' | 'queue';
}

export interface ProbedEngine extends Engine {
  readonly features: EngineFeatures;
}

/** The first reason, if there is any. `next` may be slow to find out. */
export const both = (first: Support, next: () => Support): Support => (first === true ? next() : first);

export function dockerCapabilities({ features }: Pick<ProbedEngine, 'features'>): Capabilities {
  const { cut, loss, bandwidth, delay, reorder, duplicate, pause } = features;
  return { ...realProcesses, cut, loss, bandwidth, delay, reorder, duplicate, pause, kill: true, clock: true };
}
