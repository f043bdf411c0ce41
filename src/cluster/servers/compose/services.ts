/** Asks the engine about the containers of a running compose project: which have failed, and what they have printed. */

import { appendFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';

import { engineDoes } from '../../docker/engine.ts';
import { outputLines } from '../../docker/output.ts';
import type { EngineRun } from '../../docker/owner.ts';
import type { RestartState, ServiceFailure, ServiceHealthCheck } from '../../machines/platform.ts';

const linesMax = { quoted: 5, kept: 100_000 };

export type ServiceContainer = Awaited<ReturnType<typeof containersOf>>[number];

export async function containersOf({ engine: { docker }, name }: EngineRun) {
  const filters = { label: [`com.docker.compose.project=${name}`] };
  const found = await engineDoes('listing the services', docker.listContainers({ all: true, filters }));
  return Promise.all(
    found.map(async ({ Id, Labels }) => {
      const service = Labels['com.docker.compose.service'] ?? Id;
      const handle = docker.getContainer(Id);
      return { service, handle, info: await engineDoes(`inspecting ${service}`, handle.inspect()) };
    }),
  );
}

async function lastLines({ service, handle, info }: ServiceContainer, tail: number): Promise<readonly string[]> {
  if (info.HostConfig.LogConfig?.Type === 'none') return [];
  const data = await engineDoes(`reading the log of ${service}`, handle.logs({ stdout: true, stderr: true, tail }));
  // The output of a terminal has no frames.
  if (info.Config.Tty) return String(data).trimEnd().split(/\r?\n/);
  const lines: string[] = [];
  const output = outputLines((line) => lines.push(line));
  output.write(Buffer.from(data));
  output.end();
  return lines;
}

export const lastOutput = async (container: ServiceContainer): Promise<string> =>
  (await lastLines(container, linesMax.quoted)).join(' | ') || 'it printed nothing';

/** Those that have exited with an error, and that the engine does not restart. */
export function exitFailures(containers: readonly ServiceContainer[]): Promise<readonly ServiceFailure[]> {
  const failed = containers.filter(({ info: { State } }) => State.Status === 'exited' && State.ExitCode !== 0);
  return Promise.all(
    failed.map(async (container) => ({
      service: container.service,
      problem: `the service ${container.service} exited with code ${container.info.State.ExitCode}`,
      output: await lastOutput(container),
    })),
  );
}

/** What may have kept compose from starting the project: exits first, then health checks. */
export async function startFailures(containers: readonly ServiceContainer[]): Promise<readonly ServiceFailure[]> {
  const unhealthy = containers.flatMap(({ service, info: { State } }) => {
    if (!State.Running || State.Health?.Status !== 'unhealthy') return [];
    const output = (State.Health.Log.at(-1)?.Output ?? '').trim() || 'it printed nothing';
    return [{ service, problem: `the health check of the service ${service} failed`, output }];
  });
  return [...(await exitFailures(containers)), ...unhealthy];
}

export function healthCheckOf({ info }: ServiceContainer): ServiceHealthCheck | null {
  // Times are in ns, and 0 stands for Docker's default.
  const { Test = [], Interval = 0, Timeout = 0, StartPeriod = 0, Retries = 0 } = info.Config.Healthcheck ?? {};
  const [form = 'NONE', ...words] = Test;
  if (form === 'NONE') return null;
  return {
    argv: form === 'CMD' ? words : ['/bin/sh', '-c', ...words],
    timeoutMs: (Timeout || 30e9) / 1e6,
    withinMs: (StartPeriod + (Interval || 30e9) * (Retries || 3)) / 1e6,
  };
}

/** For a container that the engine restarts. */
export async function restartStateOf(container: ServiceContainer): Promise<RestartState | null> {
  const { State, RestartCount } = await engineDoes(`inspecting ${container.service}`, container.handle.inspect());
  if (!State.Restarting && (RestartCount === 0 || !State.Running)) return null;
  const exit = State.Restarting ? { status: `code ${State.ExitCode}`, output: await lastOutput(container) } : null;
  return { startedAtMs: Date.parse(State.StartedAt), exit };
}

/** Writes `services/NAME.log` in the run's directory. */
export async function keepLogs(containers: readonly ServiceContainer[], directory: string): Promise<void> {
  for (const container of containers) {
    const lines = await lastLines(container, linesMax.kept);
    await mkdir(join(directory, 'services'), { recursive: true });
    await appendFile(
      join(directory, 'services', `${container.service}.log`),
      lines.map((line) => `${line}\n`).join(''),
    );
  }
}
