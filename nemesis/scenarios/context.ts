/** What a fault scenario works with. It is the same on every cluster and under every load. */

import type { OpenSiteHold, HeldSite, SiteWatch } from '../../src/cluster/sites.ts';
import type { Random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultKind, FaultPlan, Release } from '../fault.ts';
import type { Trouble } from '../target/primitive-faults.ts';
import type { Catalog } from './catalog.ts';
import type { ClusterView } from './view.ts';
import type { Waits } from './waits.ts';
import type { DiskFaultClass } from '../../src/definitions/bad-disk.ts';
import type { Capabilities } from '../../src/cluster/faults.ts';

/** The faults that take a node out of its cluster. */
export const removalKinds = ['partition', 'kill', 'power', 'pause'] as const;
export type RemovalKind = (typeof removalKinds)[number];
export const isRemoval = (kind: string): boolean => removalKinds.some((name) => name === kind);

export interface TransientFault {
  readonly kind: FaultKind;
  readonly shapes: readonly string[];
  readonly draw: (random: Random, shape: string) => FaultPlan;
}

/** Injects faults and records them. Each lasts until it is released, or its scenario ends. */
export interface Injector {
  /** The nodes, and the other machines from which they may be cut off. */
  readonly machines: readonly NodeId[];
  readonly capabilities: Capabilities;
  /** `kind` is a fault, or a variant that not every cluster has: `clog`, `shutdown`, `slowSync`, `slowNode`, `packet.delay`, `clock.jump` and so on. */
  readonly allows: (kind: string) => boolean;
  /** The administrator's actions that may hit any one node, or the leader. */
  readonly commands: (shape: 'one' | 'leader') => readonly string[];
  readonly isUpgraded: (node: NodeId) => boolean;
  readonly mayUpgrade: (node: NodeId) => boolean;
  readonly takeOut: (kind: RemovalKind | 'shutdown', nodes: readonly NodeId[]) => Promise<Release>;
  /** Several primitive faults have to be of one kind, and count as one fault. */
  readonly inject: (...primitives: readonly Trouble[]) => Promise<Release>;
  /** Starts a fault as a schedule would. */
  readonly start: (kind: string, plan: FaultPlan) => Promise<Release>;
  /** The faults that begin during `work` are only sampled. One that waits for its measurement would hold up all others. */
  readonly withoutWaiting: (work: () => Promise<void>) => Promise<void>;
  /** The run's kinds of fault that may begin at any time, with their shapes that leave no damage. */
  readonly transient: readonly TransientFault[];
  /** False while a server has yet to join again. */
  readonly areAllMembers: () => boolean;
  /** The run compares the nodes' members after a scenario, so a change should last until then. */
  readonly comparesMembers?: () => boolean;
}

export interface Sites extends Pick<SiteWatch, 'listen' | 'coverFunctions'> {
  readonly catalog: Catalog;
  readonly hold: (hold: OpenSiteHold) => Promise<{ readonly end: Release; readonly held: () => HeldSite | null }>;
}

/** The one disk that a run may harm. */
export interface HarmedDisk {
  readonly classes: readonly DiskFaultClass[];
  /** Null until the first scenario has chosen it. */
  node: NodeId | null;
  /** How often the node has synced; 0 if that is unknown. Absent if any node will do. */
  readonly syncsOf?: (node: NodeId) => Promise<number>;
  /** The kinds of damage and the disk faults that the cluster lacks. */
  readonly unsupported: readonly string[];
  /** A fault of the whole disk, for programs without sites. */
  readonly fail: (node: NodeId, kind: 'io-error' | 'write-error' | 'full' | 'stall') => Promise<Release>;
}

export type Mix = 'update' | 'read' | 'any';

export interface PreparedMaintenance {
  /** Resolves when the server has responded, which may be before its work is done. */
  readonly start: () => Promise<unknown>;
  /** Reads what the work has left at the node. */
  readonly check: (node: NodeId) => Promise<unknown>;
}

/**
 * The calls of clients. A directed load makes only the calls that a scenario asks for, which decides which node has
 * which updates. A steady load calls all nodes by itself, so there these methods only wait.
 */
export interface Load {
  readonly kind: 'directed' | 'steady';
  /** Starts a call, and leaves it in flight. */
  start(mix: Mix, node?: NodeId): unknown;
  /** Resolves to whether the call succeeded. */
  call(mix: Mix, node?: NodeId): Promise<boolean>;
  /** Starts calls at once, and waits up to `ms` for them. */
  burst(mix: Mix, node: NodeId, count: number, ms: number): Promise<unknown>;
  /** Makes updates at one of these nodes that accepts them, until this many have succeeded. */
  write(at: readonly NodeId[], count: number): Promise<unknown>;
  /** Calls random nodes for this time. With `sparse`, the pauses are that many times as long. */
  run(mix: Mix, ms: number, options?: { isDone?: () => boolean; sparse?: number }): Promise<unknown>;
  /** Resolves to whether an update succeeded at one of these nodes in time. */
  untilServed(at: readonly NodeId[]): Promise<boolean>;
  /** If updates fail, waits until that outage ends or is too long. */
  untilRecovered(at: readonly NodeId[]): Promise<unknown>;
  /** `untilServed` for the successor of these nodes. With `isElectionEnough`, that need not have served yet. */
  untilReplaced(victims: readonly NodeId[], isElectionEnough?: boolean): Promise<boolean>;
  untilCaughtUp(node: NodeId, isDone: () => boolean): Promise<unknown>;
  /** Reads the keys of the latest successful updates, until a read fails. A steady load reads by itself. */
  readLatest?(node: NodeId, keys: number): Promise<unknown>;
  /**
   * Makes the calls that lead up to the workload's maintenance, such as a compaction. Absent if it has none, and under a
   * steady load.
   */
  readonly prepareMaintenance?: (node: NodeId) => Promise<PreparedMaintenance>;
  /**
   * Restarts nodes that have all crashed, and reads the latest updates before any can be overwritten. It may leave the
   * restart to the end of the scenario. A directed load reads after each scenario instead.
   */
  readonly readAfter?: (restart: Release) => Promise<void>;
  /**
   * All clients call without a pause, and go on while `fault` starts. Resolves to undefined if the run has had its share of
   * such calls. It is absent unless the run has that row of the table of loads.
   */
  readonly densely?: <Result>(fault: () => Promise<Result>) => Promise<Result | undefined>;
  /** Later updates go to another key. They would hide the loss of an earlier one by overwriting it. */
  nextKey(): void;
}

/** The nodes of one role, which have their own leader and timeouts. */
export interface Group {
  readonly name: string;
  /** Without clients, calls that a scenario directs at its nodes go to any node that has some. */
  readonly hasClients: boolean;
  readonly view: ClusterView;
  readonly wait: Waits;
  readonly load: Load;
  readonly faults: Injector;
  /** Whether the system should serve without a minority of these nodes. */
  readonly toleratesMinority: boolean;
}

/** A scenario is played on one group. */
export interface ScenarioContext extends Group {
  /** The first has all nodes with clients. */
  readonly groups: readonly [Group, ...Group[]];
  readonly random: Random;
  /** Null where programs can't be stopped at a place in their code. */
  readonly sites: Sites | null;
  /** Present in runs with a bad disk, which play only the scenarios of `bad-disk.ts`. */
  readonly disk?: HarmedDisk | undefined;
  readonly untilListens: (node: NodeId, isDone?: () => boolean) => Promise<unknown>;
  /** Under a steady load, waits until the calls that keep failing without an excuse are served, or have had their time. */
  readonly untilAllServed: () => Promise<unknown>;
  /** The nodes that the scenario's faults have hit. */
  readonly affected: Set<NodeId>;
  /** Whether the system should also serve if a node can only send, or only receive. */
  readonly toleratesOneWayCuts: boolean;
  /** A slow system has time for only the first scenarios, so those take the hardest fault. */
  readonly isHardest: boolean;
  readonly hasOptionalSteps: boolean;
  /** See `ScenarioPlan`. */
  readonly emptyPairs: readonly string[];
  /** How long a long outage lasts. */
  readonly outageMs: number;
}

export type SiteContext = ScenarioContext & { readonly sites: Sites };
export const hasSites = (context: ScenarioContext): context is SiteContext => context.sites !== null;
