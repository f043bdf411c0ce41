/** How a cluster's Docker objects and nftables table record their owner. */

import { isDead, type Machine, type Owner } from '../owner.ts';
import type { Engine } from './engine.ts';

/** The labels on everything that a cluster creates. */
export const runLabel = 'clew.run';
export const ownerLabel = 'clew.owner';
/** The label on images, which outlive their run. Its value is the image's purpose. */
export const imageLabel = 'clew.image';

/** A run as the engine knows it. */
export interface EngineRun {
  readonly engine: Engine;
  /** The name of the run's network, and the prefix of all other names. */
  readonly name: string;
  /** The labels on all its Docker objects. */
  readonly labels: Readonly<Record<string, string>>;
}

export const nameOfRun = (runId: string): string => `clew-${runId}`;

/** The name of a run's nftables table. Tables have no labels, so the name encodes the owner. */
export function tableNameFor(runId: string, { pid, startTime, pidNamespace }: Owner): string {
  return `clew_${runId.replaceAll(/[^a-zA-Z0-9]/g, '_')}_${pid}_${startTime}_${pidNamespace || '0'}`;
}

/** The tables in the output of `list tables bridge` whose owner is dead. Tables don't survive a reboot. */
export function deadTables(listing: string, machine: Machine): string[] {
  return [...listing.matchAll(/^table bridge (clew_\w+_(\d+)_(\d+)_(\d+))$/gm)].flatMap((match) => {
    const [, name = '', pid, startTime, pidNamespace = ''] = match;
    const owner = { ...machine.self, pid: Number(pid), startTime: Number(startTime) };
    return (machine.self.pidNamespace || '0') === pidNamespace && isDead(owner, machine) ? [name] : [];
  });
}
