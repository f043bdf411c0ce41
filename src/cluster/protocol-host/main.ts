/**
 * The process of one node. It reads its `HostConfig` from the environment variable `CLEW_NODE`, and logs JSON lines to
 * stdout. With `CLEW_EXIT_WITH_STDIN=1` it exits when stdin closes, so that it never outlives its parent. Exit codes: 0
 * stopped on request, 70 exception in the protocol, 71 failed start or error in the host, 74 disk error.
 */

import { randomUUID } from 'node:crypto';
import { writeSync } from 'node:fs';

import type { System } from '../../definitions/protocol.ts';
import { realClock } from '../clock.ts';
import { messageOf } from '../../core/errors.ts';
import type { HostConfig } from './config.ts';
import { type Host, type LogLine, startHost } from './host.ts';
import { inputRecorder, noRecorder } from './recorder.ts';
import { subjectOfError } from '../../history/violation-subject.ts';

const exitCodes = { requested: 0, protocol: 70, host: 71, disk: 74 } as const;
/** After this long, a graceful stop exits anyway. */
const stopWithinMs = 2_000;

/** Runs one node of `system` until it is stopped. */
export function runHost(system: System): void {
  const incarnation = randomUUID().slice(0, 8);
  let host: Host | null = null;
  let recorder = noRecorder;
  let stopping = false;

  const log = (line: LogLine): void => {
    // Inputs keep their place among the other lines. Probes come from within handlers, and are executed again.
    if (line.kind !== 'probe') recorder.flush();
    writeLine(JSON.stringify({ at: realClock.now(), ...line }));
  };
  const exit = (kind: 'log' | 'crash', name: string, code: number, error?: unknown): void => {
    const stack = error instanceof Error ? (error.stack ?? null) : null;
    log({
      kind,
      name,
      detail: error === undefined ? { code } : { code, message: messageOf(error), stack },
      subject: subjectOfError(error),
    });
    process.exit(code);
  };
  const stop = (why: string): void => {
    if (stopping) return;
    stopping = true;
    setTimeout(() => {
      exit('log', `${why}, but it did not finish in time`, exitCodes.requested);
    }, stopWithinMs);
    void (host?.stop() ?? Promise.resolve()).then(() => {
      exit('log', why, exitCodes.requested);
    });
  };

  process.on('SIGTERM', () => {
    stop('stopped by SIGTERM');
  });
  // The control node handles a Ctrl-C in the terminal.
  process.on('SIGINT', () => undefined);
  process.on('uncaughtException', (error) => {
    exit('log', 'error in the host', exitCodes.host, error);
  });
  if (process.env['CLEW_EXIT_WITH_STDIN'] === '1') {
    process.stdin.on('close', () => process.exit(exitCodes.requested));
    process.stdin.on('error', () => process.exit(exitCodes.requested));
    process.stdin.resume();
  }

  void begin().catch((error: unknown) => {
    exit('log', "can't start", exitCodes.host, error);
  });

  async function begin(): Promise<void> {
    const config = readConfig(process.env['CLEW_NODE']);
    if (config.recordsInputs === true) recorder = inputRecorder(incarnation, writeLine);
    host = await startHost({
      config,
      system,
      incarnation,
      log,
      recorder,
      onCrash: (error) => {
        exit('crash', messageOf(error), exitCodes.protocol, error);
      },
      onDiskError: (error) => {
        exit('log', 'disk error', exitCodes.disk, error);
      },
      onStop: () => {
        stop('stopped by request');
      },
    });
    log({ kind: 'start', name: system.name, detail: { incarnation, pid: process.pid } });
  }
}

/** Blocks while the pipe is full. `process.stdout` would queue the line in memory then, and a kill would lose it. */
function writeLine(line: string): void {
  const bytes = Buffer.from(`${line}\n`);
  for (let written = 0; written < bytes.length;) {
    try {
      written += writeSync(1, bytes, written);
    } catch (thrown) {
      // The process that read the output is gone, so there is no reason to keep running.
      if ((thrown as NodeJS.ErrnoException).code !== 'EAGAIN') process.exit(exitCodes.requested);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    }
  }
}

function readConfig(text: string | undefined): HostConfig {
  if (text === undefined) throw new Error('the environment variable CLEW_NODE is missing; it holds the node as JSON');
  try {
    return JSON.parse(text) as HostConfig;
  } catch (error) {
    throw new Error(`the environment variable CLEW_NODE is not JSON: ${messageOf(error)}`);
  }
}
