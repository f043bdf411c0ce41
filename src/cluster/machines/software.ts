/** What runs on the machines of a cluster, and how the control node talks to it. */

import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { ClusterKeys } from '../protocol-host/keys.ts';
import type { Clock } from '../clock.ts';
import type { Cluster, Connection, NodeEvent, Traitors, Waiting } from '../cluster.ts';
import type { FaultControl, Observation, Skew } from '../faults.ts';
import type { Printed } from '../../core/printed.ts';
import type { Machines } from './platform.ts';

type MachineOf<Own extends Machines> = Own['all'][number];

export interface Software<Own extends Machines = Machines> {
  readonly traitorsMax: number | null;
  /** Members that this software adds to the `Cluster`. */
  readonly own?: Pick<
    Cluster,
    | 'runsServers'
    | 'clients'
    | 'inputs'
    | 'inputStreams'
    | 'settle'
    | 'tearDown'
    | 'callDefinition'
    | 'starts'
    | 'outputOf'
    | 'replicaDigest'
    | 'restart'
    | 'reset'
    | 'dataChanges'
    | 'advanceCounters'
    | 'tests'
    | 'assertions'
    | 'checkRestarts'
    | 'containerDigests'
    | 'polledRoles'
    | 'logFilesRead'
    | 'definitionUse'
    | 'doubts'
    | 'onStatus'
  >;
  /** Preparation that runs while the machines are being created. */
  load(): Promise<void>;
  /** Starts all nodes for the first time, with `Site.launch`. Resolves when they are ready. */
  start(site: Site<Own>): Promise<void>;
  /** Starts the node's programs. */
  run(machine: MachineOf<Own>, isRestart: boolean): Promise<void>;
  /**
   * Called after each start of a node. Resolves to null when it responds, or to the problem: `did not answer within 10
   * s`.
   */
  answers(machine: MachineOf<Own>, ended: Promise<string>): Promise<string | null>;
  /** Removes secrets from output and traced messages, before anything keeps them. */
  readonly hide?: <Value>(value: Value) => Value;
  /** Returns true for a line of output that is data for this software, and no event. */
  takeLine?(node: NodeId, line: string): boolean;
  /** Gets every event of the nodes. */
  readonly onEvent?: (event: NodeEvent) => void;
  /** Parses a line of output into an event. */
  said(node: NodeId, line: string): NodeEvent;
  /** Texts for the end of a program: `exit` for any, `crash` for an unexpected one; null if the program reports its crashes itself. */
  ended(
    program: string,
    how: string,
    node: NodeId,
  ): { readonly exit: string; readonly crash: string | null } & Pick<NodeEvent, 'isStarting' | 'unavailable'>;
  /** Called for an unexpected end. Returns true if the software restarts the node, and the end is no crash. */
  restarts?(node: NodeId, how: string): boolean;
  /** The patterns of the node's log files. */
  logFiles?(node: NodeId): readonly string[];
  /** Whether a fault of the node's disk excuses the exit of its programs. */
  mayExit?(node: NodeId): boolean;
  /** Wraps the cluster's `FaultControl` to add this software's behaviour. */
  faults?(control: FaultControl): FaultControl;
  /** Sets the wall clock of the node's programs, which must be running. */
  skew(machine: MachineOf<Own>, skew: Skew): Promise<void>;
  observe(machine: MachineOf<Own>): Promise<Observation | null>;
  /** Faults that only this software has. */
  readonly doors?: Partial<FaultControl>;
  /** `client` is the client's name, if it has one. */
  connect(machine: MachineOf<Own>, client?: string): Connection;
  /** Cancels pending work, before the machines are stopped. */
  close?(): void;
}

/** The cluster as its software sees it. */
export interface Site<Own extends Machines = Machines> {
  readonly clock: Clock;
  readonly machines: Own;
  readonly keys: ClusterKeys;
  readonly traitors: Traitors;
  readonly waiting: Waiting;
  /** Starts the node, and resolves when it responds. */
  launch(node: NodeId): Promise<void>;
  /** Kills the node's programs. That is neither a crash nor a fault. */
  kill(node: NodeId): Promise<void>;
  look(node: NodeId): NodeStatus;
  emit(
    node: NodeId,
    kind: NodeEvent['kind'],
    name: string,
    detail?: Json,
    fields?: Pick<NodeEvent, 'subclass' | 'output'>,
  ): void;
  /** Whether the cluster is being stopped. */
  isOver(): boolean;
}

export interface NodeStatus {
  readonly status: 'down' | 'up' | 'paused';
  /** How often it has been started. */
  readonly starts: number;
  /** Whether its last exit was one after which the software restarts it. */
  readonly isRestarting: boolean;
  /** The output of its programs since the last start. */
  readonly printed: Printed;
}
