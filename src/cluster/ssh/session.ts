/** The control node's connection to the agent on one host: starts it, keeps it alive, and ends it. */

import { spawn } from 'node:child_process';
import { createReadStream, statSync } from 'node:fs';
import { messageOf, RunError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import { leastNode } from '../../core/require-node.mjs';
import { quote } from '../../core/shell-words.ts';
import { callsByLine } from '../calls-by-line.ts';
import type { ProgramListener } from '../machines/platform.ts';
import { lineReader } from '../node-log.ts';
import { bundleCall, type Bundle } from '../protocol-host/bundle.ts';
import { within } from '../settled.ts';
import { isPartOfLibc, sharedLibrariesOf } from '../shared-libraries.ts';
import { silenceMs, type Endpoint, type HostListener, type HostOrders } from './agent.ts';
import { AgentTunnels } from './agent-tunnels.ts';
import { guardScript, nextLine, sentFolder } from './guard.ts';

const beatEveryMs = 2_000;
/** Enough to send Node.js over a slow link. */
const startsWithinMs = 600_000;
/** Commands that undo faults run in this time, and a large data directory is removed. */
const endsWithinMs = 60_000;

export interface SessionOptions {
  /** The host, for messages. */
  readonly name: string;
  /** A command line that starts `sh` on the host. */
  readonly shell: readonly [string, ...string[]];
  /** The path of Node.js on the host; null sends this process's own. */
  readonly node: string | null;
  /** An agent with more orders than that of a host. */
  readonly agent?: Bundle;
  /** Called if the agent is gone before `end` was called. */
  readonly onLost: (error: RunError) => void;
}

export type Session = Awaited<ReturnType<typeof startSession>>;

let bundling: Promise<Bundle> | null = null;

/** This process's Node.js and the libraries that a host may lack, each with its path in the run's directory. */
async function filesOfNode(): Promise<(readonly [string, string])[]> {
  const libraries = [...(await sharedLibrariesOf(process.execPath))].filter(([name]) => !isPartOfLibc(name));
  return [['node', process.execPath] as const, ...libraries].map(([name, file]) => [`${sentFolder}/${name}`, file]);
}

/** Starts the shell and sends it the agent. Resolves when the agent is about to run. */
async function launch({ name, shell: [program, ...args], node, agent: given }: SessionOptions) {
  const agent =
    given ?? (await (bundling ??= bundleCall('host-agent', modulePath(import.meta.url, './agent'), 'runHostAgent()')));
  const files = new Map([['agent.cjs', agent.path], ...(node === null ? await filesOfNode() : [])]);
  // Detached, or a Ctrl-C in the terminal would end it before the faults are healed.
  const child = spawn(program, args, { stdio: 'pipe', detached: true });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (errors = (errors + chunk).slice(-1_000)));
  child.stdin.on('error', () => undefined);
  const gone = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(messageOf(error)));
    child.on('close', (code, signal) =>
      resolve(errors.trim().replaceAll(/\s*\n\s*/g, '; ') || `${program} ended with ${signal ?? `code ${code}`}`),
    );
  });
  const waiting = [...files.values()];
  const sent = Promise.withResolvers<null>();
  // The user's login scripts may print anything before the first of these lines.
  const onOutput = lineReader((line) => {
    if (!line.endsWith(nextLine)) return;
    const path = waiting.shift();
    if (path === undefined) sent.resolve(null);
    else createReadStream(path).on('error', sent.reject).pipe(child.stdin, { end: false });
  });
  child.stdout.setEncoding('utf8').on('data', onOutput);
  child.stdin.write(guardScript(new Map([...files].map(([file, path]) => [file, statSync(path).size])), node));
  const failed = (why: string): RunError => {
    child.kill('SIGKILL');
    const advice =
      node === null
        ? `; it was sent the Node.js of this machine, so try with Node.js ${leastNode} installed there`
        : '';
    return new RunError(`can't start Clew's agent on ${name}: ${why}${advice}`);
  };
  const problem = await within(startsWithinMs, Promise.race([sent.promise, gone]), 'timed out').catch(messageOf);
  if (problem !== null) throw failed(problem);
  child.stdout.off('data', onOutput);
  return { child, gone, failed };
}

/** Rejects with a RunError that says why the agent did not start. */
export async function startSession(options: SessionOptions) {
  const { name, onLost } = options;
  const { child, gone, failed } = await launch(options);
  const programs = new Map<string, ProgramListener>();
  const tunnels: AgentTunnels = new AgentTunnels(() => orders);
  const listener: HostListener = {
    ready: () => undefined,
    line: (id, text) => programs.get(id)?.line(text),
    exit(id, how) {
      const program = programs.get(id);
      programs.delete(id);
      program?.exit(how);
    },
    carry: (connection, bytes) => tunnels.receive(connection, bytes),
  };
  const { theirs: orders, end } = callsByLine<HostOrders, HostListener>(listener, child.stdout, child.stdin, {
    eventNames: ['carry'],
  });
  const about = await within(silenceMs, Promise.race([orders.about(), gone]), 'it does not answer').catch(messageOf);
  if (typeof about === 'string') throw failed(about);

  let isOver = false;
  const lose = (why: string): void => {
    if (isOver) return;
    isOver = true;
    const error = new RunError(`lost the connection to ${name}: ${why}`);
    onLost(error);
    end(error);
    child.kill('SIGKILL');
    tunnels.close();
    // Commands that wait for their end would wait forever.
    for (const [id, program] of programs) if (id.startsWith('command')) program.exit('a lost connection');
  };
  void gone.then(lose);
  const beat = (): Promise<void> => within(silenceMs, orders.beat(), `no answer for ${silenceMs / 1000} s`);
  const beats = setInterval(() => void beat().catch((thrown: unknown) => lose(messageOf(thrown))), beatEveryMs);
  const undoing = new Set<{ readonly line: string }>();
  const writeUndo = (): Promise<void> =>
    orders.undoWith(
      [...undoing]
        .map(({ line }) => `${line}\n`)
        .reverse()
        .join(''),
    );

  return {
    name,
    orders,
    ...about,
    /** Starts a process under a unique name, and registers the listener for its output and exit. */
    async spawn(programListener: ProgramListener, ...order: Parameters<HostOrders['spawn']>): Promise<void> {
      programs.set(order[0], programListener);
      await orders.spawn(...order);
    },
    /** Makes the host run this command when the agent ends, until the returned function is called. Later ones run first. */
    async atEnd(argv: readonly string[], folder = '/', path = ''): Promise<() => Promise<void>> {
      const found = path === '' ? '' : `PATH=${quote(path)}; `;
      const entry = {
        line: `(${found}cd ${quote(folder)} && $(command -v timeout >/dev/null && echo timeout 30) ${argv.map(quote).join(' ')})`,
      };
      undoing.add(entry);
      await writeUndo();
      return () => (undoing.delete(entry) ? writeUndo() : Promise.resolve());
    },
    /** Opens a connection from the host, and carries it through the agent's connection, which no fault cuts. */
    connect: (to: Endpoint) => tunnels.connect(to),
    /** Runs an nftables script as the agent's user. */
    nft: (input: string): Promise<string> => orders.run({ argv: ['nft', '-f', '-'], input }),
    /** Throws the error of an order, unless the agent has ended or is lost. */
    unlessOver: (thrown: unknown): void => {
      if (!isOver) throw thrown;
    },
    /** Connects a Unix socket here to one on the host. */
    forward: (here: string, there: string) => tunnels.forward(here, there),
    /** Resolves when the host has cleaned up. If that takes too long, it goes on by itself. */
    async end(): Promise<void> {
      isOver = true;
      clearInterval(beats);
      end(new RunError('the cluster has been stopped'));
      tunnels.close();
      child.stdin.end();
      await within(endsWithinMs, gone, 'timed out').catch(() => child.kill('SIGKILL'));
    },
  };
}
