/** The lifecycle of one container: start, output, pause, kill and exit. */

import { once } from 'node:events';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import type { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import type Docker from 'dockerode';
import { pack } from 'tar-stream';

import type { Program } from '../../definitions/server.ts';
import { messageOf, RunError } from '../../core/errors.ts';
import { engineMessageOf, engineDoes, unlessStatus } from './engine.ts';
import type { ProgramListener } from '../machines/platform.ts';
import { keptLines } from '../../core/printed.ts';
import { outputLines } from './output.ts';
import { realClock } from '../clock.ts';
import { stretched } from '../timeouts.ts';

const endsWithinMs = 10_000;
const pauseTries = 5;
/**
 * The engine refuses to pause an exiting process before it reports the exit. This is how long to wait for that report.
 */
const exitReportedWithinMs = 200;

/** Restrictions for the containers that run Clew's own programs. */
export const confined: Docker.HostConfig = {
  CapDrop: ['ALL'],
  SecurityOpt: ['no-new-privileges'],
  // Output is streamed; a log file would only compete for the disk under test.
  LogConfig: { Type: 'none', Config: {} },
};

const memoryBytesMax = 1024 ** 3;

/** The resources that a node may use. */
export const nodeLimits: Docker.HostConfig = { Memory: memoryBytesMax, MemorySwap: memoryBytesMax, PidsLimit: 256 };

/** A bind mount of a folder that Clew has made. `z` labels it for containers, which SELinux otherwise keeps out. */
export const bindOf = (source: string, target: string): string => `${source}:${target}:z`;

export type Container = ReturnType<typeof control>;

/** Environment variables in the engine's format. */
export const variables = (env: Readonly<Record<string, string>> = {}): string[] =>
  Object.entries(env).map(([variable, value]) => `${variable}=${value}`);

/** Controls a container that has been created and not started. */
export function control(container: Docker.Container, name: string, { line, exit }: ProgramListener) {
  let ended: Promise<void> = Promise.resolve();
  let isRunning = false;
  let isPaused = false;
  let killed = false;

  /** Forwards the process's output, and then reports its exit. */
  const follow = async (stream: Duplex, started: Promise<void>): Promise<void> => {
    const output = outputLines(line);
    stream.on('data', output.write);
    stream.on('error', () => undefined);
    const closed = once(stream, 'close');
    await started;
    let how: string;
    try {
      const { StatusCode: code } = (await container.wait()) as { StatusCode: number };
      // An engine that lost the stream must not hold up the end of a run.
      await Promise.race([closed, sleep(endsWithinMs, undefined, { ref: false })]);
      how = await howItEnded(code);
    } catch (error) {
      how = `lost: ${engineMessageOf(error)}`;
    }
    output.end();
    stream.destroy();
    isRunning = isPaused = false;
    exit(how);
  };
  const howItEnded = async (code: number): Promise<string> => {
    const signal = Object.entries(constants.signals).find(([, number]) => number === code - 128)?.[0];
    if (signal === undefined) return `code ${code}`;
    if (signal !== 'SIGKILL' || killed) return signal;
    const { State } = await container.inspect();
    return State.OOMKilled ? 'SIGKILL, out of memory' : signal;
  };

  return {
    handle: container,
    /** Starts the stopped container, using `start` if given. Resolves when the engine has started it. */
    async launch(start = () => engineDoes(`starting ${name}`, container.start() as Promise<unknown>)): Promise<void> {
      killed = false;
      const stream = (await engineDoes(
        `attaching to ${name}`,
        container.attach({ stream: true, stdout: true, stderr: true, hijack: true }),
      )) as unknown as Duplex;
      // The process may have exited by the time the engine confirms the start.
      isRunning = true;
      const started = start().then(() => undefined);
      try {
        ended = follow(stream, started);
        ended.catch(() => undefined);
        await started;
      } catch (error) {
        stream.destroy();
        isRunning = false;
        ended = Promise.resolve();
        throw error;
      }
    },
    /** Whether the process is running or paused. */
    runs: (): boolean => isRunning,
    /** Sends SIGKILL. Resolves when the exit has been reported. */
    async kill(): Promise<void> {
      if (!isRunning) return;
      killed = true;
      // 409: the process has just exited on its own.
      await engineDoes(`killing ${name}`, unlessStatus([409], container.kill({ signal: 'SIGKILL' })));
      await ended;
    },
    terminate: (): Promise<unknown> => engineDoes(`stopping ${name}`, sendStopSignal(container)),
    /** Does nothing to a process that has ended meanwhile. */
    async pause(): Promise<void> {
      for (let attempt = 1; isRunning && !isPaused; attempt++) {
        try {
          await engineDoes(`pausing ${name}`, container.pause() as Promise<unknown>);
          isPaused = true;
        } catch (thrown) {
          // The kernel can't freeze a process that is waiting for a busy disk.
          if (messageOf(thrown).includes('unable to freeze') && attempt < pauseTries) continue;
          if (!(await Promise.race([ended.then(() => true), sleep(stretched(realClock, exitReportedWithinMs), false)])))
            throw thrown;
        }
      }
    },
    async resume(): Promise<void> {
      if (!isPaused) return;
      await engineDoes(`resuming ${name}`, container.unpause() as Promise<unknown>);
      isPaused = false;
    },
    /** Runs a program in the container, like `docker exec`. Resolves to its exit code and output. */
    async execute({ command, env, cwd }: Pick<Program, 'command' | 'env' | 'cwd'>) {
      const what = `running ${command.join(' ')} in ${name}`;
      const workingDir = cwd === undefined ? {} : { WorkingDir: cwd };
      const options = { Cmd: [...command], Env: variables(env), ...workingDir, AttachStdout: true, AttachStderr: true };
      const run = await engineDoes(what, container.exec(options));
      const stream = await engineDoes(what, run.start({}));
      const printed = keptLines(line);
      const output = outputLines(printed.line);
      stream.on('data', output.write);
      await once(stream, 'end');
      output.end();
      return { code: (await engineDoes(what, run.inspect())).ExitCode ?? 0, printed: printed.text() };
    },
    cpuMs: () => cpuMsOf(container),
    /** The process's pid on the engine's machine. */
    async pid(): Promise<number> {
      const { State } = await engineDoes(`inspecting ${name}`, container.inspect());
      if (State.Pid === 0) throw new RunError(`${name} is not running`);
      return State.Pid;
    },
    /** Resolves when the process has exited and all its output has been forwarded. */
    ended: (): Promise<void> => ended,
  };
}

/** A tar archive of world-writable files, given by path. */
export function archiveOf(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const archive = pack();
  for (const folder of new Set(Object.keys(files).map(dirname))) {
    archive.entry({ name: folder, type: 'directory', mode: 0o777 });
  }
  for (const [name, text] of Object.entries(files)) archive.entry({ name, mode: 0o666 }, text);
  archive.finalize();
  return buffer(archive);
}

/** Undefined if the engine does not account for CPU time, as without cgroups. */
const cpuMsOf = (container: Docker.Container): Promise<number | undefined> =>
  container
    .stats({ stream: false, 'one-shot': true })
    .then(({ cpu_stats: cpu }) => cpu.cpu_usage.total_usage / 1e6)
    .catch(() => undefined);

async function sendStopSignal(container: Docker.Container): Promise<void> {
  const { StopSignal = '' } = (await container.inspect()).Config as { readonly StopSignal?: string };
  await unlessStatus([409], container.kill({ signal: StopSignal === '' ? 'SIGTERM' : StopSignal }));
}
