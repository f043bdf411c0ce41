/** What Docker and Compose do for a project, on simulated machines: the order of starts, health checks, restarts and `exec`. */

import { posix } from 'node:path';
import {
  ServiceFailed,
  type ExecRequest,
  type RestartState,
  type ServiceFailure,
} from '../../../cluster/machines/platform.ts';
import { outputFolderVariable, outputVariable } from '../../../cluster/servers/assertions.ts';
import { restartsAfter } from '../../../cluster/servers/compose/project.ts';
import { RunError } from '../../../core/errors.ts';
import type { LinuxCommand, LinuxProgram, startLinux } from '../../linux/start.ts';
import { SharedKernelState } from '../../os/container.ts';
import { assertionsDevice } from '../../os/fs/assertions-device.ts';
import type { SimulatedHost } from '../../os/host.ts';
import type { Parent } from '../../os/process.ts';
import type { Simulation } from '../simulation.ts';
import { assertionsFolder, FileSystems } from './file-systems.ts';
import type { ContainerSpec, HealthCheck, ProjectSpec } from './spec.ts';

const pollUs = 50e3;
/** For `checksEarly`. Each check costs CPU time, and so does waiting for the project's own interval, which is often 30 s. */
const healthPauseUs = { first: 300e3, max: 10e6, growth: 1.5 };
const restartDelayUs = 1e6;
const quotedLines = 5;
const SIGKILL = 9;

interface ContainerState {
  readonly spec: ContainerSpec;
  readonly host: SimulatedHost;
  main: LinuxProgram | null;
  starts: number;
  startedUs: number;
  /** How its main program has ended; null before its start and while it runs. */
  status: string | null;
  healthy: Promise<void> | null;
  readonly lastLines: string[];
}

export interface EngineOptions {
  readonly simulation: Simulation;
  readonly project: ProjectSpec;
  readonly startLinux: typeof startLinux;
  readonly startsWithinUs: number;
  /** Sees each container whose name is looked up. */
  readonly onLookup?: (container: string) => void;
}

const outputOf = ({ lastLines }: ContainerState): string => lastLines.join(' | ') || 'it printed nothing';

/** Whether it has exited, and its policy does not restart it. */
const hasEnded = ({ spec, status, starts }: ContainerState): boolean =>
  status !== null && !restartsAfter(spec.service, status, starts - 1);

const startFailure = (state: ContainerState, problem: string): ServiceFailed =>
  new ServiceFailed(`the compose project did not start: the service ${state.spec.name} ${problem}: ${outputOf(state)}`);

/** How long Docker waits before a check, also before the first (moby, `daemon/health.go`). */
export const checkIntervalUs = (health: HealthCheck, sinceStartUs: number): number =>
  sinceStartUs < health.startPeriodUs ? health.startIntervalUs : health.intervalUs;

export class Engine {
  readonly fileSystems: FileSystems;
  readonly #options: EngineOptions;
  readonly #time;
  readonly #states = new Map<string, ContainerState>();
  readonly #shared = new SharedKernelState();
  readonly #deadlineUs: number;
  #isStopped = false;

  /** Creates all containers anew. */
  constructor(options: EngineOptions) {
    const { simulation, project, startsWithinUs, onLookup } = options;
    this.#options = options;
    this.#time = simulation.world.time;
    this.#deadlineUs = Math.max(this.#time.nowUs(), project.startsAtUs) + startsWithinUs;
    this.fileSystems = new FileSystems(project, this.#time.nowUs);
    const resolverOf =
      ({ scopedNames }: ContainerSpec) =>
      (alias: string): readonly string[] => {
        const found =
          scopedNames.get(alias) ??
          project.containers.filter(({ aliases }) => aliases.includes(alias)).map(({ name }) => name);
        for (const name of found) onLookup?.(name);
        return found.map((name) => simulation.hostOf(name).address);
      };
    const nameOf = (address: string): string | undefined => simulation.world.find(address)?.name;
    for (const spec of project.containers) {
      const host = simulation.hostOf(spec.name);
      host.container = { ...spec, shared: this.#shared, addressesOf: resolverOf(spec), nameOf, hasTraffic: false };
      this.fileSystems.install(host, spec);
      this.#states.set(spec.name, {
        spec,
        host,
        main: null,
        starts: 0,
        startedUs: 0,
        status: null,
        healthy: null,
        lastLines: [],
      });
    }
  }

  /** Only the first start waits for `depends_on`. */
  async start(name: string, parent: Parent): Promise<void> {
    const state = this.#stateOf(name);
    const { spec, host, lastLines } = state;
    if (state.starts === 0) await this.#untilDependenciesMet(state, parent);
    if (this.#isStopped) return;
    this.fileSystems.emptyTmpfs(host, spec);
    state.status = null;
    state.startedUs = this.#time.nowUs();
    const command = { argv: spec.argv, isMain: true, hasInput: spec.service['stdin_open'] === true };
    state.main = this.#spawn(state, command, state.starts++, {
      line(text) {
        if (lastLines.push(text) > quotedLines) lastLines.shift();
        parent.line(text);
      },
      exit(status) {
        state.status = status;
        parent.exit(status);
      },
    });
  }

  /** Starts a container that is no node, and follows its restart policy. */
  supervise(name: string, line: Parent['line']): Promise<void> {
    const exit = (status: string): void => {
      if (this.#isStopped) return;
      line(`${name} exited with ${status}`);
      const state = this.#stateOf(name);
      // Its kernel first writes what it has stored through mappings.
      if (hasEnded(state)) this.#time.control(0, () => state.host.disk.leaveVolumes());
      else this.#time.control(restartDelayUs, () => void this.supervise(name, line));
    };
    return this.start(name, { line, exit });
  }

  /** Null unless the container has ended with an error that matters. */
  failureOf(service: string): ServiceFailure | null {
    const state = this.#stateOf(service);
    if (!hasEnded(state) || state.status === 'code 0' || state.spec.isOptionalJob) return null;
    return { service, problem: `the service ${service} exited with ${state.status ?? ''}`, output: outputOf(state) };
  }

  /** See `ProjectContainers.restartStateOf`. */
  restartStateOf(service: string): RestartState | null {
    const state = this.#stateOf(service);
    const { starts, startedUs, status } = state;
    if (hasEnded(state) || (starts <= 1 && status === null)) return null;
    return { startedAtMs: startedUs / 1000, exit: status === null ? null : { status, output: outputOf(state) } };
  }

  /** See `ProjectContainers.exec`. */
  exec(
    { service, argv, seed, timeoutMs, line, signal }: ExecRequest,
    more: Partial<LinuxCommand> = {},
  ): Promise<string> {
    const state = this.#stateOf(service);
    if (!state.host.running()) return Promise.resolve('down');
    return new Promise((resolve) => {
      const kill = (status: string): void => {
        program.signalSession(SIGKILL);
        resolve(status);
      };
      const stop = (): void => kill('stopped');
      const cancel = this.#time.clock.after(timeoutMs, () => kill('timeout'));
      signal?.addEventListener('abort', stop);
      const exit = (status: string): void => {
        cancel();
        signal?.removeEventListener('abort', stop);
        this.#time.control(0, () => resolve(status === 'SIGKILL' && !state.host.running() ? 'down' : status));
      };
      const command = { ...more, argv, seed, env: { CLEW_SEED: String(seed), ...more.env } };
      const program = this.#spawn(state, command, `exec ${seed}`, { line, exit });
    });
  }

  /** Resolves when the container's health check has passed once since its creation, or if it has none. */
  untilHealthy(name: string): Promise<void> {
    const state = this.#stateOf(name);
    return (state.healthy ??= this.#checkHealth(state));
  }

  /** As `docker stop`, without the kill. Resolves to whether the container has ended in time. */
  async stopGracefully(name: string, withinUs: number): Promise<boolean> {
    const state = this.#stateOf(name);
    state.main?.signal(state.spec.stopSignal);
    state.healthy = null;
    for (let us = 0; us < withinUs && state.status === null; us += pollUs) await this.#sleep(pollUs);
    return state.status !== null;
  }

  /** Kills all containers. */
  stop(): void {
    this.#isStopped = true;
    for (const { host } of this.#states.values()) host.kill();
    for (const cleanup of this.#shared.cleanups.splice(0)) cleanup();
  }

  #stateOf(name: string): ContainerState {
    const state = this.#states.get(name);
    if (state === undefined) throw new RunError(`the compose project has no container ${name}`);
    return state;
  }

  async #sleep(us: number): Promise<void> {
    await this.#time.sleep(Math.round(us));
    if (this.#isStopped) throw new RunError('the cluster was stopped while it started');
  }

  #spawn(
    { spec, host }: ContainerState,
    own: Partial<LinuxCommand> & Pick<LinuxCommand, 'argv'>,
    ordinal: number | string,
    parent: Parent,
  ): LinuxProgram {
    const { world } = this.#options.simulation;
    const {
      directory = spec.directory,
      argv: [program = ''],
    } = own;
    const asserting = { [outputVariable]: assertionsDevice, [outputFolderVariable]: assertionsFolder };
    // They come first in the order of the variables, and replace the values of the image and the project.
    const env: LinuxCommand['env'] = { ...asserting, ...spec.env, ...own.env, ...asserting };
    const candidates = program.includes('/')
      ? []
      : (env['PATH'] ?? '').split(':').map((folder) => posix.resolve(directory, folder, program));
    const path = candidates.find((one) => host.disk.exists(one)) ?? candidates[0] ?? program;
    const before = world.causes.enter(world.causes.of('start', spec.name, ordinal));
    const started = this.#options.startLinux(world, host, { ...own, path, env, directory, uid: spec.user.uid }, parent);
    world.causes.leave(before);
    return started;
  }

  async #untilDependenciesMet({ spec }: ContainerState, parent: Parent): Promise<void> {
    await this.#sleep(Math.max(0, this.#options.project.startsAtUs - this.#time.nowUs()));
    for (const [name, { condition, required = true }] of Object.entries(spec.service.depends_on ?? {})) {
      // Compose accepts a missing service only if it is not required.
      const other = this.#states.get(name);
      if (other === undefined) continue;
      // On Docker, starting a container takes about as long, and projects rely on that lead.
      do await this.#sleep(4 * pollUs);
      while (other.starts === 0);
      try {
        if (condition === 'service_completed_successfully') await this.#untilCompleted(other);
        if (condition !== 'service_healthy') continue;
        if (other.spec.health === null)
          throw startFailure(other, `has no health check, though ${spec.name} waits for it`);
        await this.untilHealthy(name);
      } catch (thrown) {
        if (required || !(thrown instanceof ServiceFailed)) throw thrown;
        parent.line(`${spec.name} starts without its optional dependency ${name}`);
      }
    }
  }

  async #untilCompleted(state: ContainerState): Promise<void> {
    while (state.status !== 'code 0') {
      if (hasEnded(state)) throw startFailure(state, `exited with ${state.status ?? ''}`);
      if (this.#time.nowUs() > this.#deadlineUs)
        throw startFailure(state, `did not complete within ${this.#options.startsWithinUs / 1e6} s`);
      await this.#sleep(pollUs);
    }
  }

  async #checkHealth(state: ContainerState): Promise<void> {
    const { name, health, checksEarly = false } = state.spec;
    if (health === null) return;
    const beganUs = state.startedUs;
    for (let attempt = 0, pausedUs = 0; ; attempt++) {
      const nowUs = this.#time.nowUs();
      // An interval of minutes, or a chain of services, must not use up the time for the start.
      const pauseUs = checksEarly
        ? Math.min(healthPauseUs.max, healthPauseUs.first * healthPauseUs.growth ** attempt)
        : Math.max(healthPauseUs.first, Math.min(checkIntervalUs(health, pausedUs), (this.#deadlineUs - nowUs) / 4));
      await this.#sleep(attempt === 0 ? Math.max(0, beganUs + pauseUs - nowUs) : pauseUs);
      pausedUs += pauseUs;
      if (hasEnded(state)) throw startFailure(state, `exited with ${state.status ?? ''}`);
      let output = '';
      const line = (text: string): void => void (output = `, "${text}"`);
      const status = await this.exec({
        service: name,
        argv: health.argv,
        seed: attempt,
        timeoutMs: health.timeoutUs / 1000,
        line,
      });
      if (status === 'code 0') return;
      if (pausedUs < health.withinUs && this.#time.nowUs() < this.#deadlineUs) continue;
      const seconds = Math.round((this.#time.nowUs() - beganUs) / 1e6);
      throw startFailure(state, `was not healthy after ${seconds} s (its health check: ${status}${output})`);
    }
  }
}
