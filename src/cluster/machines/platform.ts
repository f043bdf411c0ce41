/**
 * Where programs run: machines with their own address and disk, on a network that supports faults. Each platform
 * implements machine faults once, whatever software runs on it.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import type { Program } from '../../definitions/server.ts';
import type { AssertionLoss } from '../../core/assertion-results.ts';
import { RunError } from '../../core/errors.ts';
import type { Printed } from '../../core/printed.ts';
import type { Address } from '../protocol-host/config.ts';
import type { Clock } from '../clock.ts';
import type { ClusterKind, NodeEvent, Origin, ContainerDigests, Doubt } from '../cluster.ts';
import type { Bridge } from '../evidence/capture.ts';
import type { Capabilities, FaultControl, NetworkFaults, Observation, Skew } from '../faults.ts';
import type { ClientsConfig, ControlSide, Driver } from '../servers/calls.ts';
import type { FaultyDisk } from '../storage/faulty-disk.ts';
import type { NodeFiles } from '../storage/node-files.ts';
import type { DataFile } from '../storage/data-file.ts';
import type { CrashOutput } from '../../core/crash-output.ts';

export interface Platform<Own extends Machines = Machines> {
  readonly kind: ClusterKind;
  readonly clock: Clock;
  /** Known before anything is created. */
  readonly capabilities: Capabilities;
  /** Advances virtual time until the control node's work is done. */
  drive?<Value>(work: () => Promise<Value>): Promise<Value>;
  /** Makes `drive` reject at once. */
  abort?(error: Error): void;
  /** Hash of every event so far, where runs are deterministic. */
  hash?(): string;
  /** See `Cluster.messages`. */
  readonly messages?: () => number;
  /** See `Cluster.lost`. */
  readonly lost?: () => Error | null;
  /** Creates the machines, with nothing running on them. Leaves nothing behind when it fails. `signal` may end a long wait. */
  open(listener: Listener, signal?: AbortSignal): Promise<Own>;
  /** Faults and measurements that only some platforms have. */
  readonly faults?: Partial<FaultControl>;
  /** Whether a fault of the machine, such as a full disk, excuses the exit of its programs. */
  hasFailed?(machine: NodeId): boolean;
}

export interface Listener {
  /** A line that a program has printed. `origin`: see `NodeEvent`. */
  line(machine: NodeId, text: string, origin?: Origin): void;
  /**
   * A program has ended, after its last line. `how` is `code 0` or the name of a signal. `uncaught` is the error that
   * ended it, with its stack, where the platform knows that.
   */
  exit(machine: NodeId, program: string, how: string, uncaught?: string): void;
  /** A simulated machine has exceeded its memory limit. That ends the run, and the exits of all programs follow. */
  readonly outOfMemory?: (machine: NodeId, detail: string) => void;
  /** Any other event that belongs in a full trace but not in the node's log. */
  tell?(machine: NodeId, event: Omit<NodeEvent, 'node' | 'at'>): void;
}

/** A `Listener` for one program or container. */
export interface ProgramListener {
  readonly line: (text: string) => void;
  readonly exit: (how: string) => void;
}

export interface Machines {
  readonly all: readonly Machine[];
  readonly network: NetworkFaults;
  /** The bridge that carries this cluster's packets and no others, if it has one. */
  readonly bridge?: () => Promise<Bridge>;
  /** A line that tells a user how to reach the machines. */
  readonly access?: string;
  /** Kills all programs, including those that are starting, and removes everything. */
  stop(): Promise<void>;
}

/** A fault on a machine affects its programs and all that they have started, also daemons. */
export interface Machine {
  readonly name: NodeId;
  /** Its address, for the other machines. */
  readonly host: string;
  /** Its disk, which is empty at first. */
  readonly directory: string;
  /** Whether any started program's exit has not been reported yet. */
  runs(): boolean;
  /** Resolves when all programs have exited, and their exits have been reported. */
  kill(): Promise<void>;
  /** Sends SIGTERM to its programs, or the stop signal of a container. Absent on the machines of protocols. */
  terminate?(): Promise<void>;
  /** How long its programs may take to exit after that, if the user has set it. */
  readonly stopGraceMs?: number | undefined;
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** Makes everything written so far survive a power cut. Must be called once before `losePower`. */
  sync(): Promise<void>;
  /** Discards unsynced writes; false if nothing was lost. Call it only while no program runs. */
  losePower(): Promise<boolean>;
  /** Present where programs may keep their data elsewhere. See `FaultControl.whyDiskUnused`. */
  readonly whyDiskUnused?: () => Promise<string | null>;
  /** Present with the capability `disk` on real machines. */
  readonly faulty?: FaultyDisk;
  /** Reads its files, also while no program runs. Absent where they are not kept. */
  readonly files?: NodeFiles;
}

/** A machine for Clew's protocol host, which reports its own connectivity and has its own skewable clock. */
export interface HostMachine extends Machine {
  /** Where the host listens (`inside`), and where this process reaches it despite any partition (`outside`). */
  readonly door: { readonly inside: Address; readonly outside: Address };
  /** Starts a Node.js script. No program may be running. */
  runScript(script: string, env: Readonly<Record<string, string>>): Promise<void>;
  /** The CPU time of that script so far, if it is known. Absent where it is scheduled like this process. */
  cpuMs?(): Promise<number | undefined>;
}

export interface HostMachines extends Machines {
  readonly all: readonly HostMachine[];
}

/** Where the programs of a machine write their assertions (`servers/assertions.ts`). */
export interface AssertionSource {
  /** The path for the machine's program with this number. */
  pathOf(program: number): string;
  onLine(listener: (line: string) => void): void;
  /** Absent where no line can be lost. `reason` is a clause. */
  onLoss?(listener: (loss: AssertionLoss, reason: string) => void): void;
  /** Reads the new lines. Absent where lines arrive as they are written. */
  poll?(): void;
  /** Reads the new lines, and removes all. Call it only while no program runs. */
  clear?(): void;
}

/** In a program's `env`: the definition's `paths`, one a line, where only the machine can resolve them. */
export const pathsVariable = 'CLEW_PATHS';

/** A machine for programs that know nothing of Clew. */
export interface ServerMachine extends Machine {
  /** Absent where assertions can't be read. */
  readonly assertions?: AssertionSource;
  /** Where this process reaches the machine's data: its directory, and what it has written to other working directories. */
  readonly folders?: () => readonly string[];
  /** The data of a simulated machine. With the capability `damage`, a machine has this or `folders`. */
  dataFiles?(): readonly DataFile[];
  /** All files that a simulated machine has written, by their absolute paths. */
  writtenFiles?(): readonly DataFile[];
  /** Calls `listener` when a simulated machine next changes a file on its disk. */
  readonly onFirstWrite?: (listener: () => void) => void;
  /** Empties the directory, while no program runs. Present only with the capability `anew`. */
  empty?(): Promise<void>;
  /** Makes the next `run` use the programs that it gets, on the same data. Absent where it always does. */
  replacePrograms?(): Promise<void>;
  /** Whether the machine has a policy that restarts a program after this exit and output, and so many restarts before it. */
  restartsAfter?(status: string, restarts: number, printed: Printed): boolean;
  /** Puts files into the directory, which is empty. */
  write(files: Readonly<Record<string, string>>): Promise<void>;
  /** Starts programs; none may be running. Containers restart with their original configuration. */
  run(programs: readonly Program[]): Promise<void>;
  /** Runs a program to completion, and resolves to its output. Rejects with a RunError if it fails. */
  execute(program: Program): Promise<string>;
  /** The connectivity that the machine's companion observes; null if no program runs, or all are paused. */
  hears(): Promise<Observation | null>;
  /** Sets the wall clock of all programs that run, and of those that they start. */
  skew(skew: Skew): Promise<void>;
  /** By how many ms the clock of the first program is off. */
  skewMs(): Promise<number>;
}

/** A service of a compose project that has failed. `problem` is a clause that names it. */
export interface ServiceFailure {
  readonly service: string;
  readonly problem: string;
  readonly output: string;
}

/** The machines can't start, for a reason that the errors of single nodes add nothing to. */
export class ServiceFailed extends RunError {}

export interface ExecRequest {
  readonly service: string;
  readonly argv: readonly string[];
  /** For `CLEW_SEED`. In the simulator it also decides the command's random bytes. */
  readonly seed: number;
  readonly timeoutMs: number;
  readonly line: (text: string) => void;
  /** Kills the command. */
  readonly signal?: AbortSignal | undefined;
}

/** A service that is restarted whenever it exits, and has exited at least once. */
export interface RestartState {
  /** Its latest start, on the cluster's clock. */
  readonly startedAtMs: number;
  /** How that start has ended; null while it runs. */
  readonly exit: { readonly status: string; readonly output: string | CrashOutput } | null;
}

export interface ServiceHealthCheck {
  readonly argv: readonly string[];
  readonly timeoutMs: number;
  /** For how long it may fail after a start, until Docker calls the service unhealthy. */
  readonly withinMs: number;
}

/** What tests need of the containers of a compose project. */
export interface ProjectContainers {
  /** The services that are no nodes. */
  readonly bystanders: readonly { readonly name: string; readonly assertions?: AssertionSource }[];
  /** As `docker exec`. Resolves to the `status` of a `TestExit`. */
  exec(request: ExecRequest): Promise<string>;
  /** Waits for all health checks. Rejects with a `ServiceFailed`. */
  untilHealthy(withinMs: number, isOver: () => boolean): Promise<void>;
  healthCheckOf(service: string): ServiceHealthCheck | null;
  /** For a service that is no node. Null if it has never exited, or has ended for good. */
  restartStateOf(service: string): Promise<RestartState | null>;
  /** False if the service has certainly had no connection. */
  hasTraffic(service: string): Promise<boolean>;
}

export interface ServerMachines extends Machines {
  /** Why no machine has `assertions`, if the platform knows more than that they run elsewhere. */
  readonly whyNoAssertions?: string;
  /** The node that has this address or name now, where nodes have others than their `host`. */
  readonly nodeAt?: (host: string) => NodeId | undefined;
  readonly containers?: ProjectContainers | undefined;
  readonly digests?: ContainerDigests;
  readonly doubts?: readonly Doubt[];
  /** How the machines differ from what the user has described, as sentences. */
  readonly notices?: readonly string[];
  /** What the user should know about a start that has failed with this message, as a clause. */
  adviceOn?(problem: string): string | null;
  /** The failures of services that run beside the machines. */
  failedServices?(): Promise<readonly ServiceFailure[]>;
  readonly all: readonly ServerMachine[];
  /** Starts the user's clients where they reach all machines despite any partition. Resolves when they respond. */
  startClients(config: ClientsConfig, control: ControlSide, withinMs: number): Promise<Driver>;
  /** Starts a companion on each machine (see `servers/companion.ts`). Absent where companions run from the start. */
  accompany?(): Promise<void>;
}

/** Where and how a platform starts the client process. */
export interface ClientsPlace {
  /** A local directory, which is removed at the end. */
  readonly home: string;
  /** The address prefix of the machines, if only this process can reach them (`detour.ts`). */
  readonly detours?: string | null;
  /** Starts a program where it reaches all machines despite any partition. */
  runClients(command: readonly string[], listener: ProgramListener): Promise<void>;
}
