/**
 * `clew test --keep`. A cluster lives as long as the process that made it, so the command runs the test in a process of its
 * own, the keeper. It passes on the keeper's output and exit code, and then leaves it behind.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { leftRunning, noteLeftRunning, removeLeftRunning } from '../cluster/evidence/left-running.ts';
import { exitCodes, UsageError } from '../core/errors.ts';
import type { LeftCluster } from '../runner/execute/evidence.ts';
import { clewCommand } from '../core/shell.ts';
import { keeperVariable } from './keeper.ts';
import { joinLines, stderr, stdout } from './terminal.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs this command line again as a keeper. Resolves when that has left its cluster running, or has ended. */
export async function startKeeper(): Promise<void> {
  // The reader of a pipe would wait for the keeper to close it.
  const streams = [process.stdout, process.stderr];
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: ['ignore', ...streams.map(({ isTTY }) => (isTTY ? 'inherit' : 'pipe')), 'ipc'],
    env: { ...process.env, [keeperVariable]: '1' },
    detached: true,
  });
  const pipes = [child.stdout, child.stderr];
  for (const [i, pipe] of pipes.entries()) pipe?.on('data', (chunk: Buffer) => streams[i]?.write(chunk));
  for (const signal of signals) process.on(signal, () => child.kill(signal));
  const [code] = (await Promise.race([once(child, 'message'), once(child, 'close')])) as [number | null];
  process.exitCode = code ?? exitCodes.crash;
  // The keeper wrote its output before its message, so the pipes have it by now.
  await nextTurn();
  await nextTurn();
  for (const pipe of pipes) (pipe as Socket | null)?.destroy();
  if (child.connected) child.disconnect();
  child.unref();
}

/** Runs `test`, and then keeps the cluster that it has left until a signal arrives. */
export async function keepCluster(test: (leave: (cluster: LeftCluster) => void) => Promise<unknown>): Promise<void> {
  // Without the command, nobody would learn of the cluster.
  const interrupt = (): void => void process.kill(process.pid, 'SIGTERM');
  process.once('disconnect', interrupt);
  process.channel?.unref();
  process.stdout.removeAllListeners('error');
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const left: LeftCluster[] = [];
  const ended = new AbortController();
  let removeNote = (): void => undefined;
  const leave = (cluster: LeftCluster): void => {
    left.push(cluster);
    for (const signal of signals) process.on(signal, () => ended.abort());
  };
  try {
    await test(leave);
    const [cluster] = left;
    if (cluster === undefined || ended.signal.aborted) return;
    const removal = once(ended.signal, 'abort');
    removeNote = noteLeftRunning(cluster);
    const lines = [...cluster.lines, `to remove it: ${removeCommand(cluster.runId)}`];
    stderr.write(`${joinLines(['the cluster is still running:', ...lines.map((line) => `  ${line}`)])}\n`);
    for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write('', resolve));
    process.off('disconnect', interrupt);
    process.send?.(process.exitCode ?? 0, () => undefined);
    await removal;
  } finally {
    for (const cluster of left) await cluster.stop();
    removeNote();
  }
}

const removeCommand = (runId: string): string => `${clewCommand()} doctor --remove ${runId}`;

/** For `clew doctor`: a line for each cluster. */
export const describeLeftRunning = (): readonly string[] =>
  leftRunning().map(({ runId, directory }) => `the cluster of ${directory} is still running: ${removeCommand(runId)}`);

/** `clew doctor --remove`. */
export async function removeCluster(runId: string): Promise<void> {
  const all = leftRunning();
  const found = all.find((one) => one.runId === runId);
  if (found === undefined) {
    const others = all.map((one) => one.runId).join(', ') || 'none';
    throw new UsageError(`--keep has left no cluster ${runId} running (there is: ${others})`);
  }
  await removeLeftRunning(found.owner);
  stdout.write(`${joinLines([`removed the cluster of ${found.directory}`])}\n`);
}
