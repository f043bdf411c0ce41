/**
 * Runs the migrations of a service once for all runs of a thread: its `prepare` commands, if they change nothing
 * but an installed PostgreSQL. As in `prepared.ts`, they run in a simulation of their own with a fixed seed, so a run is
 * the same whether it is the first or not. Each run's database then starts from the files that they have left.
 */

import { isDeepStrictEqual } from 'node:util';
import { neededBy, sampleParts } from '../../definitions/server.ts';
import type { Listener, ServerMachine, ServerMachines } from '../../cluster/machines/platform.ts';
import { serverCluster } from '../../cluster/servers/cluster.ts';
import { RunError } from '../../core/errors.ts';
import { recordUsage, usageIn, type Usage } from '../linux/usage.ts';
import type { FileChanges } from '../lockstep/file-changes.ts';
import type { Disk } from '../os/fs/disk.ts';
import type { Directory, Entry } from '../os/fs/entries.ts';
import { pathOf } from '../os/fs/lookup.ts';
import { takeSnapshot } from '../os/fs/snapshot.ts';
import { owning } from '../os/process.ts';
import { checkpointProgram, isUnloggedTable, runsInLockstep } from '../servers/postgres.ts';
import { compiled } from './launch.ts';
import { servicePlatform, type ServicePlatform } from './platform.ts';
import { versionsOf } from './prepared.ts';
import { sidecarFilesOf } from './sidecar.ts';
import type { ServicePlatformOptions, Simulation } from './simulation.ts';

interface Migration {
  /** By the name of each database that the commands have used. */
  readonly databases: ReadonlyMap<string, FileChanges>;
  /** By node, what its commands have printed. */
  readonly output: ReadonlyMap<string, readonly string[]>;
  readonly hash: string;
  readonly endsUs: number;
  /** Null without Linux programs. */
  readonly usage: Usage | null;
  /** The real files that the commands may have read. A thread loads the modules of Node.js programs only once anyway. */
  readonly files: readonly string[];
  readonly versions: string;
}

/** By system, and by its nodes and settings. Null: the commands have to run in each run. */
let migrations = new WeakMap<object, Map<string, Migration | null>>();

/** Call it between two runs that must be the same. Otherwise the second would hide a migration that is not exact. */
export function migrateAgain(): void {
  migrations = new WeakMap();
}

function hasMigrations({ deployment: { system, settings } }: ServicePlatformOptions): boolean {
  if (system.promises === undefined || !runsInLockstep(settings)) return false;
  return sampleParts(system, settings).some(({ runs, server }) => (runs.prepare?.(server) ?? []).length > 0);
}

/** A disk has entries only for those real files that programs have looked up. */
function realFilesIn(entry: Entry | null): readonly string[] {
  if (entry?.kind === 'directory') return [...entry.entries.values()].flatMap(realFilesIn);
  return entry?.kind === 'file' && entry.realPath !== undefined ? [entry.realPath] : [];
}

/** A program that lacks these files makes them again. */
const caches = /\/(?:__pycache__|hsperfdata_\w+)(?:\/|$)/;

/** Returns a function that says whether programs have left a change on the disk. */
function watchDisk(disk: Disk, nodeDirectory: string): () => boolean {
  const contents = () => takeSnapshot(disk, nodeDirectory).map(({ path, content }) => ({ path, content }));
  // `prepared` replaces this directory without any program.
  const contentsBefore = contents();
  const written = new Set<Entry>();
  const names = new Map<string, { directory: Directory; name: string; entry: Entry | null }>();
  disk.watch((change) => {
    if (owning() === null) return;
    if (change.kind === 'content') written.add(change.entry);
    else names.getOrInsertComputed(pathOf(change), () => change);
  });
  return () => {
    for (const [path, { directory, name, entry: before }] of names) {
      const entry = directory.entries.get(name) ?? null;
      if (entry !== before && !caches.test(path)) return true;
      if (entry !== null && entry !== before) written.delete(entry);
    }
    return [...written].some(({ links }) => links > 0) || !isDeepStrictEqual(contents(), contentsBefore);
  };
}

/** The machines, which report the migration and end the start when the first node is about to run. */
function recordingMachines(simulation: Simulation, machines: ServerMachines, onMigrated: (result: Migration) => void) {
  const { world, hostOf, deployment } = simulation;
  const { wires } = world;
  const { pass } = wires;
  const needed = neededBy(deployment.system);
  const output = new Map<string, string[]>();
  const diskChanges = new Map<string, () => boolean>();
  const contacted = new Set<number>();
  const save = async (): Promise<void> => {
    if ([...diskChanges.values()].some((hasChanged) => hasChanged())) return;
    const databases = new Map<string, FileChanges>();
    for (const machine of machines.all.filter(({ name }) => contacted.has(hostOf(name).position))) {
      const sidecar = sidecarFilesOf(hostOf(machine.name));
      if (sidecar.changes === null) return;
      await machine.execute(checkpointProgram());
      const changes = sidecar.changes();
      if ([...changes.files.keys()].some(isUnloggedTable)) return;
      databases.set(machine.name, changes);
    }
    const usage = usageIn(world);
    const files = [...output.keys()].flatMap((name) => realFilesIn(hostOf(name).disk.root));
    const endsUs = world.time.nowUs();
    onMigrated({ databases, output, usage, files, endsUs, hash: world.hash.digest(), versions: versionsOf(files) });
  };
  let saving: Promise<void> | undefined;
  const recording = (machine: ServerMachine): ServerMachine => ({
    ...machine,
    async execute(program) {
      const { name, directory } = machine;
      diskChanges.getOrInsertComputed(name, () => watchDisk(hostOf(name).disk, directory));
      // Names would not do: a connection to `localhost` may lead to a needed server.
      wires.pass = (from, to, ...packet) => {
        if (from === hostOf(name) && to !== from) contacted.add(to.position);
        pass(from, to, ...packet);
      };
      const text = await machine.execute(program);
      wires.pass = pass;
      output.getOrInsertComputed(name, () => []).push(text);
      return text;
    },
    async run() {
      await (saving ??= save());
      throw new RunError('the migrations are over');
    },
  });
  return { ...machines, all: machines.all.map((one) => (needed.includes(one.name) ? one : recording(one))) };
}

async function migrate({ deployment, nodes, realFiles }: ServicePlatformOptions): Promise<Migration | null> {
  const options = { deployment, nodes, seed: 0, runId: 'migrate', directory: null, simulator: { pingEveryUs: null } };
  const platform = servicePlatform({ ...options, realFiles });
  let migration: Migration | null = null;
  const open: ServicePlatform['open'] = async (listener) =>
    recordingMachines(platform.simulation, await platform.open(listener), (result) => (migration = result));
  const cluster = serverCluster(options, { ...platform, open });
  // A command that fails does so again in the run itself, which reports it.
  await cluster.drive(() => cluster.start()).catch(() => undefined);
  await cluster.stop();
  return migration;
}

async function migrationFor(options: ServicePlatformOptions): Promise<Migration | null> {
  const { system, settings } = options.deployment;
  const known = migrations.getOrInsertComputed(system, () => new Map());
  const key = JSON.stringify([options.nodes, settings, options.realFiles?.id]);
  let migration = known.get(key);
  if (migration === undefined || (migration !== null && migration.versions !== versionsOf(migration.files)))
    migration = await migrate(options);
  known.set(key, migration);
  return migration;
}

/** The machine, whose `prepare` commands only print what they have printed in the migration. */
function migratedMachine(machine: ServerMachine, output: readonly string[], listener: Listener): ServerMachine {
  let pending: string[] = [];
  return {
    ...machine,
    write(files) {
      pending = [...output];
      return machine.write(files);
    },
    async execute(program) {
      const text = pending.shift();
      if (text === undefined) return machine.execute(program);
      for (const line of text.split('\n').filter(Boolean)) listener.line(machine.name, line);
      return text;
    },
  };
}

export function withMigratedDatabases(platform: ServicePlatform, options: ServicePlatformOptions): ServicePlatform {
  const { world, hostOf } = platform.simulation;
  const open: ServicePlatform['open'] = async (listener) => {
    const migration = hasMigrations(options) ? await compiled(world, migrationFor(options)) : null;
    if (migration === null) return platform.open(listener);
    const { databases, output, usage, hash, endsUs } = migration;
    for (const [name, changes] of databases) sidecarFilesOf(hostOf(name)).initial = changes;
    if (usage !== null) recordUsage(world).add(usage);
    world.hash.value(hash);
    // Rows may hold times up to the end of the migration.
    await world.time.sleep(endsUs);
    const machines = await platform.open(listener);
    return {
      ...machines,
      all: machines.all.map((machine) => migratedMachine(machine, output.get(machine.name) ?? [], listener)),
      async startClients(...parameters) {
        const driver = await machines.startClients(...parameters);
        return {
          ...driver,
          // The files include the effect of `postgres({ sql })`.
          call: async (call, ms) => (call.what === 'load' && databases.has(call.node) ? null : driver.call(call, ms)),
        };
      },
    };
  };
  return { ...platform, open };
}
