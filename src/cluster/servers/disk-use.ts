/** Notices a node that writes nothing to its disk once it has started. No power cut or disk fault then reaches its data. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId } from '../../definitions/protocol.ts';
import type { FaultControl } from '../faults.ts';
import type { ServerMachine } from '../machines/platform.ts';

/** Clew's own files, with which it measures a power cut. */
const markers = ['.clew', '.clew-lost'];

async function hasNewerFile(folder: string, sinceMs: number): Promise<boolean> {
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || markers.includes(entry.name)) continue;
    if ((await stat(join(entry.parentPath, entry.name))).mtimeMs >= sinceMs) return true;
  }
  return false;
}

export class DiskUse {
  /** By node, whether it has written a file. A node whose disk Clew can't see is absent. */
  readonly written = new Map<NodeId, boolean>();
  #machines: readonly ServerMachine[] = [];
  #sinceMs = 0;

  /** Call it when the nodes are ready, so that their configuration and pid files don't count. */
  start(machines: readonly ServerMachine[]): void {
    // A container with a volume reports its unused disk with each fault.
    this.#machines = machines.filter(({ whyDiskUnused }) => whyDiskUnused === undefined);
    this.#sinceMs = Date.now();
    for (const { name, folders, onFirstWrite } of this.#machines) {
      if ((onFirstWrite ?? folders) !== undefined) this.written.set(name, false);
      onFirstWrite?.(() => this.written.set(name, true));
    }
  }

  /** For real machines. A power cut may discard the only files that a node has written, so Clew looks for them first. */
  faults(control: FaultControl): FaultControl {
    const { losePower } = control;
    if (losePower === undefined || control.capabilities.real !== true) return control;
    return {
      ...control,
      losePower: async (node) => {
        await this.#look(this.#machines.find(({ name }) => name === node));
        return losePower(node);
      },
    };
  }

  /** Looks at the real disks once more, at the end of the run. */
  async settle(): Promise<void> {
    await Promise.all(this.#machines.map((machine) => this.#look(machine)));
  }

  async #look(machine: ServerMachine | undefined): Promise<void> {
    if (machine?.folders === undefined || this.written.get(machine.name) !== false) return;
    const { name, folders, faulty } = machine;
    // A running server may remove a file meanwhile, which shows that it uses the disk.
    const search = () =>
      Promise.all(folders().map((folder) => hasNewerFile(folder, this.#sinceMs))).then(
        (found) => found.includes(true),
        () => true,
      );
    // Listing a disk that a fault stalls would block.
    if (await (faulty?.unhindered(search) ?? search())) this.written.set(name, true);
  }
}
