/**
 * The control node's client for the agent (`agent.ts`): starts it inside its namespaces, sends it commands, and
 * receives its reports.
 */

import { spawn } from 'node:child_process';

import { messageOf, RunError } from '../../core/errors.ts';
import { callsByLine } from '../calls-by-line.ts';
import type { ProgramListener } from '../machines/platform.ts';
import { insideNamespaces } from '../namespaces.ts';
import { toolEnvironment } from '../tools.ts';
import type { AgentListener, AgentOrders } from './agent.ts';
import { onTimeout } from '../timeouts.ts';

/** The agent completes its slowest command, a kill, within milliseconds unless the machine is starved. Its exit is noticed at once. */
const answerWithinMs = 100_000;
const endsWithinMs = 3_000;

const name = 'the agent inside the network namespaces';

export type AgentClient = Awaited<ReturnType<typeof startAgent>>;

/**
 * Resolves when the agent accepts commands, or rejects with a RunError that quotes its stderr. `program` is the agent's
 * Node.js script, and it removes `directory` when it exits.
 */
export async function startAgent(program: string, directory: string) {
  // No `exec`: a shell that waits for a command also reaps orphans, which Node.js does not.
  const script = 'mount -t proc proc /proc 2>/dev/null; "$@"; exit $?';
  const [command, ...args] = insideNamespaces(script, process.execPath, program, directory);
  // Detached, or a Ctrl-C in the terminal would kill the nodes before this process could stop them.
  const child = spawn(command, args, { env: toolEnvironment(), stdio: ['pipe', 'pipe', 'pipe'], detached: true });
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr = (stderr + chunk).slice(-2_000)));
  child.stdin.on('error', () => undefined);

  const programs = new Map<string, ProgramListener>();
  const isReady = Promise.withResolvers<undefined>();
  const listener: AgentListener = {
    ready: () => isReady.resolve(undefined),
    line: (name, text) => programs.get(name)?.line(text),
    exit: (name, how) => programs.get(name)?.exit(how),
  };
  const { theirs: orders, end } = callsByLine<AgentOrders, AgentListener>(listener, child.stdout, child.stdin, {
    timeout: answerWithinMs,
    onTimeoutError(order) {
      throw new RunError(`${name} did not answer "${order}" in time`);
    },
  });

  const gone = new Promise<Error>((resolve) => {
    const finish = (why: string): void =>
      resolve(end(new RunError(`${name} ${why}${stderr === '' ? '' : `: ${stderr.trim()}`}`)));
    child.on('error', (error) => finish(`can't start: ${messageOf(error)}`));
    child.on('close', (code, signal) => finish(`ended with ${signal ?? `code ${code}`}`));
  });
  const failure = await Promise.race([isReady.promise, gone]);
  if (failure !== undefined) throw failure;

  return {
    orders,
    /** A process in the agent's network and mount namespaces. */
    pid: child.pid ?? 0,
    /** Starts a long-lived process, and registers the listener for its output and exit. */
    async spawn(programListener: ProgramListener, ...order: Parameters<AgentOrders['spawn']>): Promise<void> {
      programs.set(order[0], programListener);
      await orders.spawn(...order);
    },
    /** Ends the agent and everything inside, and removes its directory. Resolves when it is gone. */
    async end(): Promise<void> {
      end(new RunError('the cluster has been stopped'));
      child.stdin.end();
      const cancel = onTimeout(endsWithinMs, () => child.kill('SIGKILL'));
      await gone;
      cancel();
    },
  };
}
