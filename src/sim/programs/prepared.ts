/**
 * Runs a native `prepare` command, such as `initdb`, once for all runs of a thread. The command runs in a simulation of
 * its own, with a fixed seed, and each run gets a copy of the node's directory. So a run is the same whether it is the
 * first or not. A command that fails there, or reaches beyond the node's directory, runs in each run like any other.
 */

import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import type { Program } from '../../definitions/server.ts';
import { attempt } from '../../core/errors.ts';
import { recordUsage, type Usage } from '../linux/usage.ts';
import type { Disk } from '../os/fs/disk.ts';
import type { Directory, Entry } from '../os/fs/entries.ts';
import { restoreSnapshot, takeSnapshot, type Snapshot } from '../os/fs/snapshot.ts';
import { thread } from '../thread.ts';
import type { World } from '../os/world.ts';
import { compiled, launchLinux } from './launch.ts';
import { makeSimulation, type Simulation } from './simulation.ts';

/** A command that waits for another node never ends by itself. */
const limitUs = 60e6;
/** Each may hold the files of a database. */
const resultsMax = 16;

/** The directory of a node after some commands. */
interface Stage {
  /** Stands for all that has led to it. */
  readonly key: string;
  readonly snapshot: Snapshot;
  readonly endsUs: number;
}

interface Result extends Omit<Stage, 'key'> {
  readonly hash: string;
  readonly lines: readonly string[];
  /** The real folders that have become visible. */
  readonly shown: ReadonlySet<string>;
  readonly usage: Usage;
  readonly versions: string;
}

/** Null: the command needs a run around it. The one that was used last comes last. */
const results = new Map<string, Result | null>();

/** The keys of the commands that have run twice in this thread, or are about to. */
const repeated = new Set<string>();

/** Call it between two runs that must be the same. Otherwise the second would hide a command or a start that is not exact. */
export function prepareAgain(): void {
  thread.forgetStarts();
  for (const [key, result] of results) {
    if (result !== null && !repeated.has(key)) results.delete(key);
    repeated.add(key);
  }
}

export const versionsOf = (files: Iterable<string>): string =>
  Array.from(files, (path) => attempt(() => statSync(path).mtimeMs, 0)).join();

/** Returns a function that says whether a change has lasted outside these entries. */
function watchChanges(disk: Disk): (inside: ReadonlyMap<Entry, string>) => boolean {
  const root = disk.find('/', '');
  const written = new Set<Entry>();
  /** What each changed name referred to at first. */
  const named = new Map<Directory, Map<string, Entry | null>>();
  disk.watch((change) => {
    if (change.kind === 'content') written.add(change.entry);
    else {
      const before = named.getOrInsertComputed(change.directory, () => new Map());
      if (!before.has(change.name)) before.set(change.name, change.entry);
    }
  });
  return (inside) => {
    const isOutside = (entry: Entry): boolean => (entry.links > 0 || entry === root) && !inside.has(entry);
    const differs = ([directory, before]: readonly [Directory, ReadonlyMap<string, Entry | null>]): boolean =>
      isOutside(directory) && [...before].some(([name, entry]) => (directory.entries.get(name) ?? null) !== entry);
    return [...written].some(isOutside) || [...named].some(differs);
  };
}

/** All that decides the result of a command. */
interface Request {
  readonly node: string;
  /** Those of the definition, which the node's directory has at first. */
  readonly files: Readonly<Record<string, string>>;
  readonly program: Program;
}

async function runAlone(outer: Simulation, { node, files, program }: Request, stages: readonly Stage[]) {
  const nodes = outer.machines.map(({ name }) => name);
  const { realFiles } = outer.world;
  const { world, hostOf, drive, pathsAt } = makeSimulation({ nodes, seed: 0, deployment: outer.deployment, realFiles });
  const host = hostOf(node);
  const { disk } = host;
  const [{ find }, { show }, shown, lines] = [world, disk, new Set<string>(), [] as string[]];
  if (!disk.exists('/tmp')) disk.mkdir('/tmp', undefined, '/tmp');
  if (!disk.exists('/nodes')) disk.mkdir('/nodes');
  for (const { snapshot } of stages) restoreSnapshot(disk, snapshot);
  const directory = `/nodes/${node}`;
  if (!disk.exists(directory)) {
    disk.mkdir(directory);
    for (const [name, text] of Object.entries(files))
      disk.write(disk.create(`${directory}/${name}`, 0o644), Buffer.from(text), 0);
  }
  disk.show = (folder) => {
    shown.add(folder);
    show(folder);
  };
  const run = async (): Promise<Result | null> => {
    const launch = await launchLinux({ world, host, paths: pathsAt(node) }, program);
    await world.time.sleep(Math.max(0, ...stages.map(({ endsUs }) => endsUs)));
    const { promise: ended, resolve: exit } = Promise.withResolvers<string>();
    world.time.control(limitUs, () => exit('timeout'));
    world.find = (name) => {
      if (find(name) !== host) exit('network');
      return find(name);
    };
    launch.begin(directory, { line: (text) => void lines.push(text), exit });
    const hasChangedOutside = watchChanges(disk);
    if ((await ended) !== 'code 0') return null;
    const inside = new Map<Entry, string>();
    const snapshot = takeSnapshot(disk, directory, inside);
    if (hasChangedOutside(inside)) return null;
    const usage = recordUsage(world);
    const [hash, endsUs] = [world.hash.digest(), world.time.nowUs()];
    return { hash, snapshot, endsUs, lines, shown, usage, versions: versionsOf(usage.realPaths()) };
  };
  return drive(run)
    .catch(() => null)
    .finally(host.kill);
}

/** The stage of each node, and the last command, which the next one waits for. */
const runs = new WeakMap<World, { readonly stages: Map<string, Stage>; last: Promise<unknown> }>();

async function resultOf(simulation: Simulation, request: Request, stages: ReadonlyMap<string, Stage>) {
  const { module, machines, pathsAt, world } = simulation;
  const before = [...stages].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, stage]) => stage);
  const inputs = [
    module,
    world.realFiles.id,
    machines.map(({ name }) => name),
    pathsAt(request.node),
    request,
    before.map(({ key }) => key),
  ];
  const key = createHash('sha256').update(JSON.stringify(inputs)).digest('hex');
  let result = results.get(key);
  if (result === undefined || (result !== null && result.versions !== versionsOf(result.usage.realPaths())))
    result = await runAlone(simulation, request, before);
  results.delete(key);
  results.set(key, result);
  if (results.size > resultsMax) results.delete(results.keys().next().value as string);
  return result && { ...result, key: `${key} ${result.hash}` };
}

/**
 * Gives the node's directory the effect of the command, and returns its output; null if it has to run on the node. The
 * command can read the directories of the other nodes, as they were after their own preparation. `isFirst`: the directory
 * holds only the files of the definition.
 */
export async function prepared(simulation: Simulation, request: Request, isFirst: boolean) {
  const { world, hostOf } = simulation;
  const { disk } = hostOf(request.node);
  const run = runs.getOrInsertComputed(world, () => ({ stages: new Map<string, Stage>(), last: Promise.resolve() }));
  const found = run.last.then(async () => {
    if (isFirst) run.stages.delete(request.node);
    const result = await resultOf(simulation, request, run.stages);
    if (result !== null) run.stages.set(request.node, result);
    return result;
  });
  run.last = found;
  const result = await compiled(world, found);
  if (result === null) return null;
  restoreSnapshot(disk, result.snapshot);
  for (const folder of result.shown) disk.show(folder);
  recordUsage(world).add(result.usage);
  world.hash.value(result.hash);
  // The files may hold times up to the end of the command.
  await world.time.sleep(Math.max(0, result.endsUs - world.time.nowUs()));
  return result.lines;
}
