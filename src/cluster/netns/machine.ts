/** One machine as a network namespace: its programs, its disk, and its companion. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import type { NodeId } from '../../definitions/protocol.ts';
import type { Program } from '../../definitions/server.ts';
import { assertionFiles } from '../assertion-files.ts';
import { keptLines } from '../../core/printed.ts';
import { makeDisk, noDisk } from '../disks.ts';
import { CommandFailed } from '../faults.ts';
import type { HostMachine, Listener, ServerMachine } from '../machines/platform.ts';
import type { CompanionPlace } from '../servers/companions.ts';
import type { Devices } from '../storage/devices.ts';
import { localFiles } from '../storage/node-files.ts';
import type { AgentClient } from './agent-client.ts';
import type { MountNeeds } from './mount-plan.ts';
import { namespaceOf } from './network.ts';
import { privateFiles, type PrivateFiles } from './private-files.ts';
import { processFaults } from './process-faults.ts';

export interface NetnsMachine extends HostMachine, ServerMachine {
  /** Runs the machine's companion, which is paused with its programs but not killed with them. */
  readonly companion: CompanionPlace;
  /** Null on the machine of a protocol, whose host writes only to its directory. */
  readonly privateFiles: PrivateFiles | null;
}

export interface MachineOptions {
  readonly agent: AgentClient;
  readonly addresses: Readonly<Record<NodeId, string>>;
  /** The UTS namespaces of the machines that have a host name of their own. */
  readonly hostNames: Readonly<Record<NodeId, string>>;
  /** Where the machines have their directories. */
  readonly home: string;
  readonly listener: Listener;
  /** Present if the machines run servers. */
  readonly userFolders?: Pick<MountNeeds, 'shared' | 'projects'>;
  /** True if the power can be cut, else the reason why not. */
  readonly power: true | string;
  /** Present if the disks can have the faults of `disk`. */
  readonly devices?: Devices;
}

export async function netnsMachine(name: NodeId, index: number, options: MachineOptions): Promise<NetnsMachine> {
  const { agent, addresses, hostNames, home, power, userFolders } = options;
  const { orders } = agent;
  const host = addresses[name] ?? '';
  const directory = join(home, name);
  // A disk is mounted only inside the namespaces.
  const folder = power === true ? `/proc/${agent.pid}/root${directory}` : directory;
  const socket = { socketPath: join(home, `api-${index}`) };
  const door = { inside: socket, outside: socket };
  const group = `${name} processes`;
  const companion = `${name} companion`;

  const inNetwork = [
    'nsenter',
    `--net=${namespaceOf(name)}`,
    ...(name in hostNames ? [`--uts=${hostNames[name]}`] : []),
  ];
  mkdirSync(directory);
  await orders.addNode(group, namespaceOf(name));
  const ownDisk = power === true ? await makeDisk(directory, orders.run, options.devices) : null;
  const disk = ownDisk ?? noDisk(power);
  const initialFiles = `${directory}-files`;
  const files =
    userFolders === undefined
      ? null
      : await privateFiles({ agent, directory, initialFiles, disk: ownDisk, ...userFolders });
  const folders = (): readonly string[] => [folder, ...(files?.workingCopies() ?? [])];

  const programs = nodePrograms({ ...options, name, directory, group, inNetwork, files });
  return {
    name,
    host,
    directory,
    door,
    folders,
    privateFiles: files,
    ...(files === null ? {} : { files: (root) => localFiles(...folders())(root), empty: files.empty }),
    assertions: assertionFiles(`${directory}-assertions`),
    async write(texts) {
      rmSync(initialFiles, { recursive: true, force: true });
      mkdirSync(initialFiles);
      for (const [file, text] of Object.entries(texts)) writeFileSync(join(initialFiles, file), text);
      // The disk is mounted only inside the namespaces, so the files must be copied from there.
      await orders.run({ argv: ['cp', '-r', `${initialFiles}/.`, directory], input: '' });
    },
    ...programs,
    runScript: (script, env) => programs.run([{ command: [process.execPath, script], env }]),
    companion: {
      name,
      host,
      door,
      directory: `${directory}-companion`,
      async runScript(script, env, scriptListener) {
        mkdirSync(`${directory}-companion`);
        // Not in the machine's directory: a disk that is in use can't be unmounted for a power cut.
        await agent.spawn(scriptListener, companion, [...inNetwork, process.execPath, script], { env });
      },
    },
    ...processFaults(orders, { node: group, companion }, socket),
    skew: (skew) => orders.skew(group, skew, Date.now()),
    ...disk,
    // A command that was started on the dead node would keep its disk in use.
    losePower: () => orders.signal(group, 'SIGKILL').then(() => files?.losePower(disk.losePower) ?? disk.losePower()),
  };
}

interface ProgramOptions extends Pick<MachineOptions, 'agent' | 'listener'> {
  readonly name: NodeId;
  readonly directory: string;
  readonly group: string;
  /** The start of a command line that runs a program in the machine's network. */
  readonly inNetwork: readonly string[];
  readonly files: PrivateFiles | null;
}

function nodePrograms(options: ProgramOptions): Pick<ServerMachine, 'run' | 'execute' | 'runs'> {
  const { agent, listener, name, directory, group, inNetwork, files } = options;
  /** The names of the programs that are running. */
  const own = new Set<string>();
  let executed = 0;
  let runningCommands = 0;
  const onLine = (text: string): void => listener.line(name, text);
  const isIdle = (): boolean => own.size + runningCommands === 0;
  const spawn = (
    id: string,
    program: Program,
    mounts: string | undefined,
    exit: (how: string) => void,
    line = onLine,
  ) => {
    const { command, unprivileged = false, cwd } = program;
    const start = resolve(directory, cwd ?? '');
    // Joining a mount namespace resets the working directory.
    const inMounts = mounts === undefined ? [] : [mounts, 'unshare', `--wd=${start}`];
    const argv = [...inNetwork, ...inMounts, ...(unprivileged ? asNobody : []), ...command];
    const env = { ...(cwd === undefined ? {} : { PWD: start }), ...program.env };
    return agent.spawn({ line, exit }, id, argv, {
      env,
      cwd: directory,
      group,
      role: own.has(id) ? 'program' : 'command',
    });
  };
  const run = async (started: readonly Program[]): Promise<void> => {
    const named = started.map((program, i) => [`${name} program ${i}`, program] as const);
    const entering = files?.enter(started, { isIdle: isIdle(), isStart: true });
    for (const [id] of named) own.add(id);
    try {
      const mounts = await entering;
      for (const [id, program] of named) {
        await spawn(id, program, mounts, (how) => {
          own.delete(id);
          listener.exit(name, program.command[0] ?? '', how);
        });
      }
    } catch (thrown) {
      await agent.orders.signal(group, 'SIGKILL').catch(() => undefined);
      own.clear();
      throw thrown;
    }
  };

  return {
    run,
    async execute(program) {
      const ended = Promise.withResolvers<string>();
      const printed = keptLines(onLine, program.isQuiet);
      const id = `${name} step ${executed++}`;
      const entering = files?.enter([program], { isIdle: isIdle() });
      runningCommands++;
      const how = await Promise.resolve(entering)
        .then((mounts) => spawn(id, program, mounts, ended.resolve, printed.line))
        .then(() => ended.promise)
        .finally(() => runningCommands--);
      if (how !== 'code 0') throw new CommandFailed(`${program.command.join(' ')} ended with ${how}`, printed.text());
      return printed.text();
    },
    runs: () => own.size > 0,
  };
}

/**
 * Runs a program as the user `nobody`, with or without root. The files' owner is mapped to that user, and has no
 * privileges.
 */
const asNobody = ['unshare', '--user', '--map-user=65534', '--map-group=65534'];
