/** One machine as a network namespace: its programs, its disk, and its companion. */

import { createHash } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

import type { NodeId } from '../../../systems/protocol.ts';
import type { Program } from '../../../systems/server.ts';
import { assertionFiles } from '../assertion-files.ts';
import { keptLines } from '../../core/printed.ts';
import { makeDisk, noDisk } from '../disks.ts';
import { CommandFailed } from '../faults.ts';
import type { HostMachine, Listener, ServerMachine } from '../machines/platform.ts';
import type { CompanionPlace } from '../servers/companions.ts';
import type { Devices } from '../storage/devices.ts';
import { localFiles } from '../storage/node-files.ts';
import type { AgentClient } from './agent-client.ts';
import { namespaceOf } from './network.ts';
import { processFaults } from './process-faults.ts';

export interface NetnsMachine extends HostMachine, ServerMachine {
  /** Runs the machine's companion, which is paused with its programs but not killed with them. */
  readonly companion: CompanionPlace;
}

export interface MachineOptions {
  readonly agent: AgentClient;
  readonly addresses: Readonly<Record<NodeId, string>>;
  /** The UTS namespaces of the machines that have a host name of their own. */
  readonly hostNames: Readonly<Record<NodeId, string>>;
  /** Where the machines have their directories. */
  readonly home: string;
  readonly listener: Listener;
  readonly runsServers: boolean;
  /** True if the power can be cut, else the reason why not. */
  readonly power: true | string;
  /** Present if the disks can have the faults of `disk`. */
  readonly devices?: Devices;
}

export async function netnsMachine(name: NodeId, index: number, options: MachineOptions): Promise<NetnsMachine> {
  const { agent, addresses, hostNames, home, listener, power } = options;
  const { orders } = agent;
  const host = addresses[name] ?? '';
  const directory = join(home, name);
  // A disk is mounted only inside the namespaces.
  const folder = power === true ? `/proc/${agent.pid}/root${directory}` : directory;
  const socket = { socketPath: join(home, `api-${index}`) };
  const door = { inside: socket, outside: socket };
  const group = `${name} processes`;
  const companion = `${name} companion`;
  /** The names of the programs that are running. */
  const own = new Set<string>();
  let executed = 0;

  const inNetwork = [
    'nsenter',
    `--net=${namespaceOf(name)}`,
    ...(name in hostNames ? [`--uts=${hostNames[name]}`] : []),
  ];
  const onLine = (text: string): void => listener.line(name, text);
  const spawn = (id: string, program: Program, exit: (how: string) => void, line = onLine): Promise<void> => {
    const { argv, folder: cwd } = started(program, directory);
    const role = own.has(id) ? 'program' : 'command';
    return agent.spawn({ line, exit }, id, [...inNetwork, ...argv], { env: program.env, cwd, group, role });
  };
  const run = async (started: readonly Program[]): Promise<void> => {
    const named = started.map((program, i) => [`${name} program ${i}`, program] as const);
    for (const [id] of named) own.add(id);
    try {
      for (const [id, program] of named) {
        await spawn(id, program, (how) => {
          own.delete(id);
          listener.exit(name, program.command[0] ?? '', how);
        });
      }
    } catch (thrown) {
      await orders.signal(group, 'SIGKILL').catch(() => undefined);
      own.clear();
      throw thrown;
    }
  };

  mkdirSync(directory);
  await orders.addNode(group, namespaceOf(name));
  const disk = power === true ? await makeDisk(directory, orders.run, options.devices) : noDisk(power);
  return {
    name,
    host,
    directory,
    door,
    folder,
    ...(options.runsServers ? { files: localFiles(folder) } : {}),
    assertions: assertionFiles(`${directory}-assertions`),
    ...directoryMethods(orders, directory),
    run,
    runScript: (script, env) => run([{ command: [process.execPath, script], env }]),
    async execute(program) {
      const ended = Promise.withResolvers<string>();
      const printed = keptLines(onLine, program.isQuiet);
      const id = `${name} step ${executed++}`;
      await spawn(id, program, ended.resolve, printed.line);
      const how = await ended.promise;
      if (how !== 'code 0') throw new CommandFailed(`${program.command.join(' ')} ended with ${how}`, printed.text());
      return printed.text();
    },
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
    runs: () => own.size > 0,
    ...processFaults(orders, { node: group, companion }, socket),
    skew: (skew) => orders.skew(group, skew, Date.now()),
    ...disk,
    // A command that was started on the dead node would keep its disk in use.
    losePower: () => orders.signal(group, 'SIGKILL').then(disk.losePower),
  };
}

function directoryMethods(orders: AgentClient['orders'], directory: string): Pick<ServerMachine, 'empty' | 'write'> {
  return {
    async empty() {
      // Keep the folder itself, which may be a mount point.
      await orders.run({ argv: ['find', directory, '-xdev', '-mindepth', '1', '-delete'], input: '' });
    },
    async write(files) {
      const written = filesOf(directory);
      rmSync(written, { recursive: true, force: true });
      mkdirSync(written);
      for (const [file, text] of Object.entries(files)) writeFileSync(join(written, file), text);
      // The disk is mounted only inside the namespaces, so the files must be copied from there.
      await orders.run({ argv: ['cp', '-r', `${written}/.`, directory], input: '' });
    },
  };
}

/** The staging folder for the files that the definition puts into a node's directory. */
const filesOf = (directory: string): string => `${directory}-files`;

/**
 * Starts a program in a local folder under an overlay mount, so that its writes go to the node's disk and the folder is
 * unchanged. $1 is the folder, $2 holds the overlay's data, and $3 has the node's initial files.
 */
const layOver = `from="$1" own="$2" files="$3"; shift 3
cd "$from"
if [ ! -d "$own" ]; then mkdir -p "$own/new" "$own/work"; cp -r "$files/." "$own/new"; fi
mount -t overlay overlay -o "lowerdir=.,upperdir=$own/new,workdir=$own/work,userxattr" "$from"
cd "$from"
exec "$@"`;
const onTop = ['unshare', '--mount', 'sh', '-ec', layOver, 'sh'];

/** The command line that starts a program in its working directory, and the folder to run that command in. */
function started({ command, unprivileged = false, cwd = '' }: Program, directory: string) {
  const folder = resolve(directory, cwd);
  const argv = unprivileged ? [...asNobody, ...command] : command;
  if (!relative(directory, folder).startsWith('..')) return { argv, folder };
  const kept = join(directory, '.clew-folders', createHash('sha1').update(folder).digest('hex'));
  return { argv: [...onTop, folder, kept, filesOf(directory), ...argv], folder: directory };
}

/**
 * Runs a program as the user `nobody`, with or without root. The files' owner is mapped to that user, and has no
 * privileges.
 */
const asNobody = ['unshare', '--user', '--map-user=65534', '--map-group=65534'];
