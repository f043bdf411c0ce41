/** One machine as a host that is reached over SSH: its programs, its directory, and its companion. */

import { readFile } from 'node:fs/promises';
import { basename, join, posix } from 'node:path';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Program } from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import { realClock } from '../clock.ts';
import { noDisk } from '../disks.ts';
import { pathsVariable, type HostMachine, type Listener, type ServerMachine } from '../machines/platform.ts';
import { processFaults } from '../netns/process-faults.ts';
import type { CompanionPlace } from '../servers/companions.ts';
import type { NodeFiles } from '../storage/node-files.ts';
import { executeOn, MissingProgram, spawnOn, type PlacedProgram } from './commands.ts';
import { runVariable } from './guard.ts';
import type { HostFacts } from './probe.ts';
import type { Session } from './session.ts';

export interface SshMachine extends HostMachine, ServerMachine {
  /** Runs the machine's companion, which is paused with its programs but not killed with them. */
  readonly companion: CompanionPlace;
  /** Makes the host run this command if the run ends before the returned function is called. */
  atEnd(program: Program): Promise<() => Promise<void>>;
}

export interface SshMachineOptions {
  readonly name: NodeId;
  readonly facts: HostFacts;
  readonly session: Session;
  /** The path of a Unix socket to make on the control node. */
  readonly socketPath: string;
  readonly listener: Listener;
  /** The command line that installs the programs. */
  readonly install: string | undefined;
}

export const noPower = 'Clew does not control the disks of hosts over SSH';

/** Copies a script of Clew to the host, and resolves to its path there. */
export async function sendScript({ orders, directory }: Session, path: string): Promise<string> {
  const there = posix.join(directory, basename(path));
  if (!(await orders.exists(there))) await orders.write(directory, { [basename(path)]: await readFile(path, 'utf8') });
  return there;
}

/** How far the host's clock is ahead of this one, in ms. The shortest of a few round trips gives the best estimate. */
async function clockOffset({ orders }: Session): Promise<number> {
  let best = { tookMs: Infinity, offsetMs: 0 };
  for (let i = 0; i < 5; i++) {
    const startMs = realClock.now();
    const there = await orders.now();
    const tookMs = realClock.now() - startMs;
    if (tookMs < best.tookMs) best = { tookMs, offsetMs: there - startMs - tookMs / 2 };
  }
  return best.offsetMs;
}

/** Converts the time in a line of Clew's protocol host to the control node's clock. */
export const onOwnClock = (line: string, offsetMs: number): string =>
  line.replace(/(?<=^\{"at":)[\d.]+(?=,"kind":)/, (at) => String(Number(at) - offsetMs));

function filesIn({ orders }: Session, directory: string): NodeFiles {
  async function* pieces(path: string): AsyncIterable<Buffer> {
    for (let offset = 0; ;) {
      const piece = Buffer.from(await orders.read(path, offset), 'base64');
      if (piece.length === 0) return;
      offset += piece.length;
      yield piece;
    }
  }
  return async function* (root) {
    for (const { name, path, bytes, isPrivate, isFile } of await orders.list(directory))
      if (root === '.' || `${name}/`.startsWith(`${root}/`))
        yield { name, bytes, isPrivate, content: isFile ? () => pieces(path) : null };
  };
}

/** A login that is not root has no privileges to give up. */
const asNobody = [
  'sh',
  '-c',
  '[ "$(id -u)" != 0 ] || set -- unshare --user --map-user=65534 --map-group=65534 "$@"; exec "$@"',
  'sh',
];

async function placed(session: Session, directory: string, program: Program): Promise<PlacedProgram> {
  const { command, cwd = '.', unprivileged = false } = program;
  const { [pathsVariable]: patterns = '', ...env } = program.env ?? {};
  const PATH = await session.orders.searchPath(patterns.split('\n').filter((pattern) => pattern !== ''));
  const own = command.map((word, i) => (i === 0 && word === process.execPath ? session.node : word));
  return {
    command: unprivileged ? [...asNobody, ...own] : own,
    cwd: posix.resolve(directory, cwd),
    env: { PATH, ...env, [runVariable]: session.directory },
  };
}

/** The agent's name for the processes of its host's node. */
export const group = 'node';

export async function sshMachine(options: SshMachineOptions): Promise<SshMachine> {
  const { name, facts, session, socketPath, listener, install } = options;
  const { orders } = session;
  const directory = posix.join(session.directory, 'nodes', name);
  const door = { inside: { socketPath: join(session.directory, 'api') }, outside: { socketPath } };
  const [offsetMs] = await Promise.all([
    clockOffset(session),
    orders.write(directory, {}),
    orders.addNode(group),
    session.forward(socketPath, door.inside.socketPath),
  ]);
  /** The names of the programs that are running. */
  const own = new Set<string>();
  const onLine = (text: string): void => listener.line(name, text);
  const run = async (programs: readonly Program[], line = onLine): Promise<void> => {
    const named = programs.map((program, i) => [`program ${i}`, program] as const);
    for (const [id] of named) own.add(id);
    try {
      for (const [id, program] of named) {
        const exit = (how: string): void => {
          own.delete(id);
          listener.exit(name, program.command[0] ?? '', how);
        };
        await spawnOn(session, id, await placed(session, directory, program), { line, exit }, { group });
      }
    } catch (thrown) {
      await orders.signal(group, 'SIGKILL').catch(() => undefined);
      own.clear();
      if (!(thrown instanceof MissingProgram)) throw thrown;
      throw new UsageError(`${thrown.message}${install === undefined ? '' : `; to install it there: ${install}`}`);
    }
  };
  const script = async (path: string, env: Readonly<Record<string, string>>): Promise<Program> => ({
    command: [session.node, await sendScript(session, path)],
    env,
  });
  return {
    name,
    directory,
    door,
    host: facts.address,
    ...noDisk(noPower),
    files: filesIn(session, directory),
    empty: () => orders.empty(directory),
    write: (files) => orders.write(directory, files),
    run: (programs) => run(programs),
    runScript: async (path, env) => run([await script(path, env)], (text) => onLine(onOwnClock(text, offsetMs))),
    execute: async (program) =>
      executeOn(
        session,
        await placed(session, directory, program),
        program.isQuiet === true ? () => undefined : onLine,
        group,
      ),
    async atEnd(program) {
      const { command, cwd, env } = await placed(session, directory, program);
      return session.atEnd(command, cwd, env['PATH']);
    },
    companion: {
      name,
      door,
      host: facts.address,
      directory: posix.join(session.directory, 'companion'),
      async runScript(path, env, scriptListener) {
        await orders.write(this.directory, {});
        const program = await placed(session, this.directory, await script(path, env));
        await spawnOn(session, 'companion', program, scriptListener);
      },
    },
    runs: () => own.size > 0,
    ...processFaults(orders, { node: group, companion: 'companion' }, door.outside),
    skew: (skew) => orders.skew(group, skew),
  };
}
