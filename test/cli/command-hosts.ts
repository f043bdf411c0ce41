/** Processes that run one command after the other (command-host.ts), since most of what a short command takes is starting. */

import { spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { v8Flags } from '../v8-flags.ts';

export interface Said {
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** What a host is asked to run. It prints `end` and the exit code on both streams when it is done. */
export interface CommandLine {
  readonly words: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
  readonly end: string;
  /** The command gets a SIGINT as soon as it listens for one. */
  readonly isInterrupted?: boolean;
}

type Host = ChildProcess & { readonly stdout: Readable; readonly stderr: Readable };

/** `launcher` is the clew.mjs of a checkout, or of an installed package. */
export function commandHosts(launcher: string, timeoutMs: number) {
  /** Those that have nothing to do at the moment. They end when this process does. */
  const idle: Host[] = [];

  /** Keeps later tests from the hosts so far, in which interrupted commands may have left work behind. */
  function endIdle(): void {
    for (const host of idle.splice(0)) host.kill('SIGKILL');
  }

  function newHost(): Host {
    const program = resolve(import.meta.dirname, 'command-host.ts');
    // Without this option, the launcher would replace the host with a new process for `clew debug`.
    const host = spawn(process.execPath, [...v8Flags, '--inspect-publish-uid=stderr', program, launcher], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    }) as Host;
    for (const stream of [host.stdout, host.stderr]) stream.setEncoding('utf8');
    return host;
  }

  async function run(line: Omit<CommandLine, 'end'>): Promise<Said> {
    const host = idle.pop() ?? newHost();
    const end = randomUUID();
    const timer = setTimeout(() => host.kill('SIGKILL'), timeoutMs);
    const printed = Promise.all([untilEnd(host.stdout, end), untilEnd(host.stderr, end)]);
    const command: CommandLine = { ...line, end };
    host.send(command);
    const [stdout, stderr] = await printed;
    clearTimeout(timer);
    if (stdout.code !== undefined) idle.push(host);
    else if (host.exitCode === null && host.signalCode === null) await once(host, 'exit');
    return { code: stdout.code ?? host.exitCode ?? undefined, stdout: stdout.text, stderr: stderr.text };
  }

  return { run, endIdle };
}

/** What a command prints, without the last line break; `code` is missing where it ended its process. */
function untilEnd(stream: Readable, end: string): Promise<{ readonly text: string; readonly code?: number }> {
  return new Promise((done) => {
    let text = '';
    const finish = (code?: number): void => {
      stream.off('data', onData).off('close', onClose);
      done({ text: text.replace(/\n$/, ''), ...(code === undefined ? {} : { code }) });
    };
    const onClose = (): void => finish();
    const onData = (more: string): void => {
      text += more;
      const at = text.lastIndexOf(end);
      if (at === -1 || !text.endsWith('\n')) return;
      const code = Number(text.slice(at + end.length));
      text = text.slice(0, at);
      finish(code);
    };
    stream.on('data', onData).on('close', onClose);
  });
}
