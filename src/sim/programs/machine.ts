/** The `ServerMachine` for one simulated host: starts its programs, kills and pauses them, and reports its state. */

import { join } from 'node:path';
import type { Program } from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import type { Origin } from '../../cluster/cluster.ts';
import { CommandFailed, type Observation } from '../../cluster/faults.ts';
import type { AssertionSource, Listener, ServerMachine } from '../../cluster/machines/platform.ts';
import { keptLines } from '../../core/printed.ts';
import { choose } from '../../core/prng.ts';
import { recordOf } from '../trace/tracer.ts';
import { sidecarServer } from './sidecar.ts';
import { assertionsDevice, listenToAssertions } from '../os/fs/assertions-device.ts';
import type { SimulatedHost } from '../os/host.ts';
import { lossesOf } from '../trace/power-cut.ts';
import { launchOf } from './kinds.ts';
import type { Launch } from './launch.ts';
import type { Parent } from '../os/process.ts';
import { prepared } from './prepared.ts';
import { isNative } from './scripts.ts';
import type { Simulation } from './simulation.ts';
import { nodeDataFiles, onFirstWrite, writtenFiles } from '../os/fs/data-files.ts';

/** Applies a fault, and adds it to the run's hash. */
export type Act = (name: string, detail: unknown, action: () => void) => Promise<void>;

/** In a run with a full trace, it also records what the files have lost. */
function cutPower({ world }: Simulation, host: SimulatedHost, directory: string, { tell }: Listener): void {
  if (world.tracer === null) host.losePower();
  else for (const loss of lossesOf(host.disk, directory, host.losePower)) tell?.(host.name, recordOf(loss));
}

export const nodeDirectory = (name: string): string => `/nodes/${name}`;

export const assertionsAt = (host: SimulatedHost): AssertionSource => ({
  pathOf: () => assertionsDevice,
  onLine: (read) => listenToAssertions(host, read),
});

/** Tells a node's programs from the commands beside them: a command that outlives the programs does not keep it up. */
function processCounts(host: SimulatedHost) {
  const alive = { programs: 0, commands: 0 };
  return {
    runs: (): boolean => host.running() && (alive.programs > 0 || alive.commands === 0),
    /** Counts a process until the returned listener is called. */
    count(kind: keyof typeof alive, onExit: Parent['exit']): Parent['exit'] {
      alive[kind]++;
      return (...exit) => {
        alive[kind]--;
        onExit(...exit);
      };
    },
  };
}

/** Null unless the machine runs. */
export function observationOf({ receipts }: Simulation, host: SimulatedHost): Observation | null {
  if (!host.running() || host.paused()) return null;
  const [heardMs, rttMs] = [receipts.heardMs(host), receipts.rttMs(host)];
  return { incarnation: '', ...host.observation(), heardMs, rttMs, heldUp: receipts.heldUp(host), probes: {} };
}

export function serverMachine(
  simulation: Simulation,
  act: Act,
  host: SimulatedHost,
  listener: Listener,
): ServerMachine & { readonly end: () => void } {
  const { world, module, knobs, pathsAt } = simulation;
  const { time, rng, causes } = world;
  const { name, address, disk } = host;
  const directory = nodeDirectory(name);
  const { sidecar, end } = sidecarServer(host, rng);
  let starts = 0;
  let boots = 0;
  const { runs, count } = processCounts(host);
  const onLine = (text: string, origin?: Origin): void => listener.line(name, text, origin);
  let files: Readonly<Record<string, string>> = {};
  /** The number of commands since `write`, as long as each of them was `prepared`. */
  let preparedCount: number | null = null;
  /** Real folders in which programs have started. */
  const folders = new Set<string>();
  const writeInto = (folder: string): void => {
    for (const [file, text] of Object.entries(files)) {
      disk.write(disk.create(join(folder, file), 0o644), Buffer.from(text), 0);
    }
  };
  /** Prepares a working directory, in which programs see the real files together with the node's files. */
  const enter = (folder: string): void => {
    if (folder === directory || folders.has(folder)) return;
    const isOwn = folder.startsWith(`${directory}/`);
    if (!isOwn) disk.show(folder);
    if (!disk.exists(folder)) throw new UsageError(`a program's working directory does not exist: ${folder}`);
    if (isOwn) return;
    folders.add(folder);
    writeInto(folder);
    disk.syncAll();
  };
  const start = ({ folder = directory, begin }: Launch, exit: Parent['exit'], line = onLine): void => {
    enter(folder);
    causes.during(causes.of('start', name, starts++), () => begin(folder, { line, exit }));
  };
  const launchFor = (program: Program): Promise<Launch> =>
    launchOf({ world, host, module, sidecar, paths: pathsAt(name), written: { directory, files } }, program);
  return {
    name,
    host: address,
    directory,
    end,
    assertions: assertionsAt(host),
    runs,
    kill: () => act('kill', name, host.kill),
    terminate: () => act('terminate', name, () => host.processes.forEach((one) => one.sendSignal('SIGTERM'))),
    pause: () => act('pause', name, host.pause),
    resume: () => act('resume', name, host.resume),
    sync: async () => disk.syncAll(),
    dataFiles: () => nodeDataFiles(disk, directory, [...folders]),
    writtenFiles: () => writtenFiles(disk),
    onFirstWrite: (onWrite) => onFirstWrite(disk, onWrite),
    async losePower() {
      await act('power', name, () => cutPower(simulation, host, directory, listener));
      return true;
    },
    empty: () =>
      act('empty', name, () => {
        if (disk.exists(directory)) disk.remove(directory, 'rmdir');
        for (const folder of folders) disk.restore(folder);
        folders.clear();
      }),
    async write(given) {
      // /tmp overlays the real one, because users keep projects there too.
      for (const path of ['/tmp', '/nodes', directory])
        if (!disk.exists(path)) disk.mkdir(path, undefined, path === '/tmp' ? path : undefined);
      [files, preparedCount] = [world.realFiles.shownValues(given), 0];
      writeInto(directory);
    },
    async run(programs) {
      preparedCount = null;
      const ready = await Promise.all(programs.map(launchFor));
      host.boot();
      world.tracer?.boots(host, directory);
      const family = rng.family('start', name);
      await time.sleep(choose(knobs.process.startUs, rng.draw(family, boots++)));
      for (const launch of ready) start(launch, count('programs', listener.exit.bind(listener, name, launch.name)));
    },
    async execute(program) {
      const launch = await launchFor(program);
      const printed = keptLines(onLine, program.isQuiet);
      if (preparedCount !== null && launch.folder === undefined && isNative(program, module)) {
        const lines = await prepared(simulation, { node: name, files, program }, preparedCount++ === 0);
        for (const line of lines ?? []) printed.line(line);
        if (lines !== null) return printed.text();
      }
      preparedCount = null;
      const how = await new Promise<string>((ended) => start(launch, count('commands', ended), printed.line));
      if (how !== 'code 0') throw new CommandFailed(`${program.command.join(' ')} ended with ${how}`, printed.text());
      return printed.text();
    },
    async hears() {
      await time.sleep(1000);
      return runs() ? observationOf(simulation, host) : null;
    },
    skew: (skew) => act('skew', [name, skew.offsetMs, skew.rate], () => host.skew(skew)),
    skewMs: async () => host.observation().skewMs,
  };
}
