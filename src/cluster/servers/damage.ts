/** Servers with a bad disk: damages and repairs their files, and knows which nodes may stop because of their disks. */

import { join } from 'node:path';

import type { NodeId } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { messageOf, UsageError } from '../../core/errors.ts';
import { RefusedToStart, type FaultControl, type FileDamage } from '../faults.ts';
import type { ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import { damageFiles, type FileChange } from '../storage/damage.ts';
import { dataFilesIn, type DataFile } from '../storage/data-file.ts';
import { matchesAny } from '../storage/node-files.ts';
import { makeWorkspace, removeWorkspace } from '../workspace.ts';
import { wipe } from './members.ts';
import type { Parts } from './parts.ts';
import type { Starts } from './starts.ts';
import { quoted } from '../../core/crash-output.ts';

/** How long the start of a damaged node waits to see whether it becomes ready or exits. */
const refusesWithinMs = 5_000;
const pollMs = 200;
/** For each of the two membership changes of a repair. */
const rejoinsWithinMs = 20_000;

export interface DamageOptions {
  readonly system: ServerSystem;
  readonly parts: Parts;
  readonly runId: string;
  readonly site: () => Site<ServerMachines>;
  readonly starts: Starts;
  /** Whether the node's programs may have seen an error of their disk. */
  readonly hasFailed: (node: NodeId) => boolean;
}

export class ServerDamage {
  readonly #options: DamageOptions;
  /** The damaged nodes, each with the file that was changed last. */
  readonly #damaged = new Map<NodeId, string>();
  /** The nodes whose disk has hung since their last start. */
  readonly #hung = new Set<NodeId>();
  /** Holds the old copies of files. */
  #home: string | null = null;

  constructor(options: DamageOptions) {
    this.#options = options;
  }

  /** Whether an exit of the node's programs is no crash. */
  mayExit(node: NodeId): boolean {
    const { damage, badDisk } = this.#options.system;
    return this.#hung.has(node) || (this.#damaged.has(node) && (damage?.mayRefuse ?? badDisk !== undefined));
  }

  /** `wrap` adds the outer layers, whose membership changes a repair needs. */
  faults(control: FaultControl, wrap = (inner: FaultControl) => inner): FaultControl {
    const { system, site, starts, hasFailed } = this.#options;
    if ((system.damage ?? system.badDisk) === undefined) return wrap(control);
    const { disk } = control;
    const mayStop = (node: NodeId): boolean => this.mayExit(node) || hasFailed(node);
    const outer: FaultControl = wrap({
      ...control,
      get capabilities() {
        return control.capabilities;
      },
      start: async (node) => {
        if (this.#isDown(node)) this.#hung.delete(node);
        await control.start(node);
        if (this.mayExit(node)) await this.#untilReadyOrDown(node);
      },
      ...(disk && {
        disk: (node, faults) => {
          if (faults.some((one) => one.kind === 'stall' && one.mayExit === true)) this.#hung.add(node);
          return disk(node, faults);
        },
      }),
      damageFiles: async (node, what) => (site().isOver() ? [] : this.#damage(node, what)),
      lastDamaged: (node) => this.#damaged.get(node),
      reboot: async (node) => {
        const machine = this.#machineOf(node);
        // On a real disk, the first sync reports the earlier error.
        await machine.sync().catch(() => machine.sync());
        await machine.losePower();
      },
      repair: (node) => this.#repair(node, outer),
      mayStop,
      hasStopped: async (node) => mayStop(node) && (this.#isDown(node) || !(await starts.isReady(node))),
    });
    return outer;
  }

  close(): void {
    if (this.#home !== null) removeWorkspace(this.#home);
  }

  #machineOf(node: NodeId): ServerMachine {
    return this.#options.site().machines.all.find(({ name }) => name === node) as ServerMachine;
  }

  #isDown(node: NodeId): boolean {
    return this.#options.site().look(node).status === 'down';
  }

  async #untilReadyOrDown(node: NodeId): Promise<void> {
    const { clock, look, isOver } = this.#options.site();
    const deadline = clock.now() + refusesWithinMs;
    const hasEnded = (): boolean => this.#isDown(node) || clock.now() >= deadline || isOver();
    await this.#options.starts.untilReady(node, { hasEnded });
    if (!this.#isDown(node) || this.#options.hasFailed(node)) return;
    throw new RefusedToStart(`${node} refuses to start on its damaged files; ${quoted(look(node).printed)}`);
  }

  async #damage(node: NodeId, what: FileDamage): Promise<readonly string[]> {
    const { parts, runId, site, starts } = this.#options;
    const machine = this.#machineOf(node);
    const copies = (): string => join((this.#home ??= makeWorkspace(runId)), `${node}-${what.seed}`);
    const work = async (): Promise<readonly FileChange[]> => {
      if (what.kind !== 'wipe') return damageFiles(await this.#filesFor(machine, what), what, copies);
      await wipe(machine, parts, starts);
      return [{ name: '.', text: 'wiped the disk' }];
    };
    const changes = await (machine.faulty?.unhindered(work, true) ?? work());
    for (const { name, text } of changes) {
      this.#damaged.set(node, name);
      site().emit(node, 'log', `the fault damage ${text}`);
    }
    return changes.map(({ text }) => text);
  }

  async #filesFor(machine: ServerMachine, { kind, files }: FileDamage): Promise<readonly DataFile[]> {
    const { damage, badDisk, logFiles = [] } = this.#options.system;
    const all = machine.folders === undefined ? machine.dataFiles?.() : await dataFilesIn(...machine.folders());
    if (all === undefined) throw new UsageError(`Clew can't reach the files of ${machine.name}`);
    if (damage !== undefined && files !== 'any') return all.filter(({ name }) => matchesAny(name, damage.files));
    const { server, runs } = this.#options.parts.of(machine);
    const configuration = Object.keys(runs.files?.(server) ?? {});
    const unchecked = kind === 'unreadable' || kind === 'delete' ? [] : (badDisk?.withoutChecksums ?? []);
    return all.filter(({ name }) => !configuration.includes(name) && !matchesAny(name, [...logFiles, ...unchecked]));
  }

  async #repair(node: NodeId, control: FaultControl): Promise<boolean> {
    const { system, parts, site, starts } = this.#options;
    const how = system.badDisk?.repair;
    if (how === undefined || control.capabilities.anew !== true || !this.#damaged.has(node) || !this.#isDown(node))
      return false;
    try {
      if (how === 'wipe') await wipe(this.#machineOf(node), parts, starts);
      else await this.#rejoin(node, control);
    } catch (thrown) {
      site().emit(node, 'log', `${node} could not be repaired: ${messageOf(thrown)}`);
      return false;
    }
    this.#damaged.delete(node);
    site().emit(node, 'log', `${node} was repaired, and has an empty disk`);
    return true;
  }

  async #rejoin(node: NodeId, { ask, gather, nodes }: FaultControl): Promise<void> {
    if (ask === undefined || gather === undefined) throw new UsageError('the definition lacks "join" and "leave"');
    const { clock, isOver } = this.#options.site();
    const deadline = clock.now() + rejoinsWithinMs;
    const request = { f: 'members', value: nodes.filter((other) => other !== node) };
    while ((await ask(node, request))?.type !== 'ok') {
      if (clock.now() >= deadline || isOver()) throw new Error('the cluster did not let it leave');
      await clock.sleep(pollMs);
    }
    await gather(rejoinsWithinMs);
  }
}
