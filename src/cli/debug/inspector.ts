/** Simulated Node.js programs and protocols run in Clew's own thread, so their debugger is its inspector. */

import { close, open, url, waitForDebugger } from 'node:inspector';
import { Worker } from 'node:worker_threads';
import { UsageError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import { running } from '../../sim/programs/index.ts';
import { formatMoment, type StoppedRun } from '../../runner/replay/stopped-replay.ts';
import { allowStops, startDebugger, type Attachment } from './attachment.ts';
import { say } from '../terminal.ts';
import type { ThreadData } from './inspector-thread.ts';
import type { DebugOptions } from './options.ts';

/** For conditions of breakpoints. Programs that list the globals must not see it. */
function defineGlobal(name: string, get: () => unknown): void {
  Object.defineProperty(globalThis, name, { get, configurable: true, enumerable: false });
}

const threadStartsWithinMs = 60_000;

/** Returns the address for debuggers. It blocks, since the run would go on during an `await`. */
function openInspector(port: number): string {
  open(0, '127.0.0.1');
  const chosen = new Int32Array(new SharedArrayBuffer(4));
  const workerData: ThreadData = { port, address: url() ?? '', chosen };
  new Worker(modulePath(import.meta.url, './inspector-thread'), { workerData }).unref();
  Atomics.wait(chosen, 0, 0, threadStartsWithinMs);
  if (Atomics.load(chosen, 0) > 0) return `127.0.0.1:${Atomics.load(chosen, 0)}`;
  close();
  throw new UsageError(`can't wait for a debugger on the port ${port} of 127.0.0.1`);
}

/** Returns when the user continues from the first pause. */
export function attachInspector({ cluster, nowMs }: StoppedRun, node: string, options: DebugOptions): Attachment {
  const { port, args } = options;
  const unfit = (['process', 'symbols'] as const).find((name) => options[name] !== undefined);
  if (unfit !== undefined || args.length > 0)
    throw new UsageError(`${unfit === undefined ? args.join(' ') : `--${unfit}`} is only for gdb and Delve`);
  // At the end of its input, it would wait forever.
  if (port === undefined && !process.stdin.isTTY)
    throw new UsageError('"node inspect" needs a terminal: use --port to wait for another debugger');
  if (url() !== undefined) throw new UsageError("Node's inspector is already open: start Clew without --inspect");
  const host = openInspector(port ?? 0);
  defineGlobal('clewTime', () => formatMoment(nowMs()));
  if (cluster.runsServers === true) defineGlobal('clewNode', () => running()?.host.name);
  const condition = cluster.runsServers === true ? `clewNode === '${node}'` : `this.env.self === '${node}'`;
  say(`all nodes share their code, so a breakpoint for ${node} needs the condition ${condition}`);

  const hasTerminal = port === undefined;
  const restore = allowStops({ hasTerminal });
  if (!hasTerminal) say(`waiting for chrome://inspect, an editor, or: node inspect ${host}`);
  const exited = hasTerminal ? startDebugger([process.execPath, 'inspect', host], { hasTerminal }) : null;
  void exited?.then(restore);
  waitForDebugger();
  debugger; // The cluster is stopped. Set your breakpoints, and continue.
  return {
    async end() {
      if (hasTerminal) say('the run has ended');
      else close();
      await exited;
      if (hasTerminal) close();
      restore();
    },
  };
}
