/** Runs test commands in the containers of a project on Docker. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { assertionFiles } from '../../assertion-files.ts';
import { control } from '../../docker/container.ts';
import type { Machines } from '../../docker/machines.ts';
import { ServiceFailed, type ProjectContainers } from '../../machines/platform.ts';
import { outputVariable } from '../assertions.ts';
import { assertionsMount } from '../mounts.ts';
import {
  containersOf,
  healthCheckOf,
  lastOutput,
  restartStateOf,
  startFailures,
  type ServiceContainer,
} from './services.ts';

const pollMs = 250;
const killAttempts = 4;
/** That of a process which got SIGKILL, as all do when their container ends. */
const killedCode = 137;
/** The engine may report the end of a command before that of its container. */
const exitReportedWithinMs = 3000;

/** The engine can't end a command. Its processes are those that have this text in their environment. */
const killCommand = (mark: string): readonly string[] => [
  '/bin/sh',
  '-c',
  `cd /proc; for pid in [0-9]*; do grep -qs ${mark} $pid/environ && kill -9 $pid; done`,
];

/** Whether /proc/net/snmp shows a connection. Name lookups are datagrams too, so those count only where TCP was not tried. */
export function showsTraffic(snmp: string): boolean {
  const counter = (protocol: string, name: string): number => {
    const [names, values] = snmp
      .split('\n')
      .filter((line) => line.startsWith(`${protocol}:`))
      .map((line) => line.split(' '));
    return Number(values?.[names?.indexOf(name) ?? -1]);
  };
  const attempts = counter('Tcp', 'ActiveOpens') + counter('Tcp', 'PassiveOpens');
  return attempts === 0 ? counter('Udp', 'InDatagrams') > 0 : attempts !== counter('Tcp', 'AttemptFails');
}

async function untilHealthy(machines: Machines, withinMs: number, isOver: () => boolean): Promise<void> {
  const deadline = performance.now() + withinMs;
  while (!isOver()) {
    const containers = await containersOf(machines);
    const running = containers.filter(({ info }) => info.State.Running);
    const [failure] = await startFailures(running);
    if (failure !== undefined) throw new ServiceFailed(`${failure.problem}: ${failure.output}`);
    const starting = running.find(({ info }) => info.State.Health?.Status === 'starting');
    if (starting === undefined) return;
    if (performance.now() > deadline)
      throw new ServiceFailed(
        `the service ${starting.service} was not healthy within ${withinMs / 1000} s: ${await lastOutput(starting)}`,
      );
    await sleep(pollMs);
  }
}

/** When the container was started; null unless it runs. */
async function runningSince(handle: ServiceContainer['handle']): Promise<string | null> {
  const { State } = await handle.inspect();
  return State.Running && !State.Restarting ? State.StartedAt : null;
}

/** A command also gets SIGKILL from another process, or for lack of memory. That is its own failure. */
async function hasGoneDown(handle: ServiceContainer['handle'], since: string | null): Promise<boolean> {
  for (let waitedMs = 0; since !== null && (await runningSince(handle)) === since; waitedMs += pollMs) {
    if (waitedMs >= exitReportedWithinMs) return false;
    await sleep(pollMs);
  }
  return true;
}

/** `bystanders` are the services that are no nodes. */
export async function dockerContainers(machines: Machines, bystanders: readonly string[]): Promise<ProjectContainers> {
  const containers = await containersOf(machines);
  const containerOf = (service: string) => containers.find((one) => one.service === service);
  const exec: ProjectContainers['exec'] = async ({ service, argv, seed, timeoutMs, line, signal }) => {
    const handle = containerOf(service)?.handle;
    if (handle === undefined) return 'down';
    const { execute } = control(handle, service, { line, exit: () => undefined });
    const mark = randomUUID();
    const folder = assertionsMount(machines, service)?.target;
    const env = {
      CLEW_SEED: String(seed),
      CLEW_COMMAND: mark,
      ...(folder && { [outputVariable]: `${folder}/${mark}.jsonl` }),
    };
    const since = await runningSince(handle).catch(() => null);
    if (signal?.aborted === true) return 'stopped';
    // The engine refuses a container that is paused or down.
    const ending = execute({ command: argv, env }).then(
      ({ code }) => `code ${code}`,
      () => 'down',
    );
    const ended = new AbortController();
    const limit = { ref: false, signal: AbortSignal.any([ended.signal, ...(signal ? [signal] : [])]) };
    const status = await Promise.race([ending, sleep(timeoutMs, 'timeout', limit).catch(() => 'stopped')]);
    ended.abort();
    if (status === 'timeout' || status === 'stopped') {
      // A command that is just starting or forking escapes one attempt.
      for (let attempt = 0; attempt < killAttempts; attempt++) {
        await execute({ command: killCommand(mark) }).catch(() => undefined);
        if (await Promise.race([ending.then(() => true), sleep(pollMs, false)])) return status;
      }
      // The image may have no shell. A final command must not run beside a driver.
      if (status === 'stopped') await Promise.race([ending, sleep(timeoutMs, null, { ref: false })]);
    }
    return status === `code ${killedCode}` && (await hasGoneDown(handle, since).catch(() => true)) ? 'down' : status;
  };
  return {
    exec,
    bystanders: bystanders.map((name) => {
      const mount = assertionsMount(machines, name);
      return { name, ...(mount && { assertions: assertionFiles(mount.source, mount.target) }) };
    }),
    healthCheckOf(service) {
      const container = containerOf(service);
      return container ? healthCheckOf(container) : null;
    },
    async restartStateOf(service) {
      const container = containerOf(service);
      return container ? restartStateOf(container) : null;
    },
    untilHealthy: (withinMs, isOver) => untilHealthy(machines, withinMs, isOver),
    async hasTraffic(service) {
      const lines: string[] = [];
      const argv = ['cat', '/proc/net/snmp'];
      const status = await exec({ service, argv, seed: 0, timeoutMs: 10_000, line: (text) => void lines.push(text) });
      return status !== 'code 0' || showsTraffic(lines.join('\n'));
    },
  };
}
