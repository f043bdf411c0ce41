/** Says which nodes owe service, and since when. Every fault that excuses an outage does so here. */

import type { FaultKind } from '../../../../nemesis/fault.ts';
import { actingAs, startedKind } from '../../../../nemesis/scenarios/declared-outages.ts';
import { isRemoval } from '../../../../nemesis/scenarios/context.ts';
import type { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import { majorityOf } from '../../../../nemesis/topology.ts';
import type { NodeId, SystemFace } from '../../../definitions/protocol.ts';
import type { NodeEvent } from '../../../cluster/cluster.ts';
import { fieldsOf, listOf, type Fields, type Json } from '../../../core/json.ts';
import { baseName, faultStep } from '../../../history/nemesis-record.ts';
import type { Operation } from '../../../history/operation.ts';
import { tcpBackoff } from './tcp-backoff.ts';

/** A budget covers nodes that can only send or only receive. The claim does not. */
export const toleratesOneWayCuts = (system: SystemFace): boolean => system.budget !== undefined;

/** The shapes that hit the same nodes for as long as they last. */
const steadyShapes: readonly Json[] = [
  'one',
  'minority',
  'halves',
  'primaries',
  'leader-minority',
  'one-way-in',
  'one-way-out',
  'listed',
];

/** Whether the fault only takes nodes out, which the view of the cluster shows. */
const onlyRemoves = (kind: string, shape: Json, done: Fields): boolean =>
  (isRemoval(kind) || 'clogged' in done) && steadyShapes.includes(shape) && !('perEventMs' in done);

/** A disk that was only slow has stopped no node. */
const onlyDelays = ({ kind, mayExit }: Fields): boolean => kind === 'slow' || (kind === 'stall' && mayExit !== true);

export interface TimelineOptions {
  /** The nodes with clients, and each tier without any. Each needs its own majority. */
  readonly tiers: readonly ClusterView[];
  readonly faults?: readonly FaultKind[];
  /** TCP backs off on such links. Absent for protocols, whose transport reconnects by itself. */
  readonly losesPackets?: ((a: NodeId, b: NodeId) => boolean) | undefined;
  /** False if the cluster can't tell. */
  readonly areAllMembers?: () => boolean;
  /** A disk fault then only takes its node out. */
  readonly hasBadDisk?: boolean;
  /** The wall clocks stay within what the definition declares. */
  readonly isSkewDeclared?: boolean;
  /** A group has had a full outage. Its `restartGroup` is called only once none of its nodes is out. */
  readonly awaitsOperator?: () => boolean;
}

export class Timeline {
  readonly nodes: readonly NodeId[];
  /** The completions of the healings. */
  readonly healings: Operation[] = [];
  hadFaults = false;
  readonly #system: SystemFace;
  readonly #options: TimelineOptions;
  readonly #backoff: ReturnType<typeof tcpBackoff> | undefined;
  /** By id. */
  readonly #active = new Map<Json | undefined, { readonly onlyRemoves: boolean }>();
  readonly #lasting = new Set<string>();
  readonly #harmed = new Set<Json>();
  readonly #down = new Set<NodeId>();
  #isChanging = false;
  /** A listed fault is recorded before it takes effect, so the links are read later, and dated back to this time. */
  #lastFaultMs = 0;
  #lastStartMs = 0;

  constructor(system: SystemFace, options: TimelineOptions) {
    this.nodes = options.tiers.flatMap(({ nodes }) => nodes);
    this.#system = system;
    this.#options = options;
    this.#backoff = options.losesPackets && tcpBackoff(this.nodes, options.losesPackets);
  }

  /** Whether this operation of the nemesis changes who owes service. */
  isAffectedBy({ type, f, value }: Operation): boolean {
    if (this.#options.isSkewDeclared !== true || baseName(faultStep(f)?.kind ?? '') !== 'clock') return true;
    const { id, shape, done } = fieldsOf(value);
    return this.#active.has(id) || (type !== 'invoke' && (shape === 'timers' || 'timerRate' in fieldsOf(done)));
  }

  onNemesis(operation: Operation): void {
    const { type, f, value, time } = operation;
    const step = faultStep(f);
    this.hadFaults ||= step !== null;
    if (!this.isAffectedBy(operation)) return;
    this.#isChanging = type === 'invoke';
    if (this.#isChanging) this.#backoff?.update(this.#lastFaultMs);
    else if (step?.verb === 'start') this.#onStart(step.kind, fieldsOf(value));
    else if (step !== null) this.#active.delete(fieldsOf(value)['id']);
    else if (f === 'heal') {
      this.#active.clear();
      this.healings.push(operation);
    }
    this.#lastFaultMs = time / 1e6;
  }

  onNodeEvent({ node, kind }: NodeEvent, atMs: number): void {
    if (kind === 'exit' && this.nodes.includes(node)) this.#down.add(node);
    else if (kind === 'start' && this.#down.delete(node)) this.#lastStartMs = atMs;
  }

  #onStart(name: string, value: Fields): void {
    const { id, shape = null, done } = value;
    const { nodes, isUncertain, parts = [done ?? null] } = fieldsOf(done);
    const kind = startedKind(name, value);
    const isDeclared =
      actingAs(this.#options.faults ?? [], kind) !== undefined && done !== null && isUncertain !== true;
    const harms = this.#options.hasBadDisk === true && ['disk', 'damage', 'reboot'].includes(kind);
    this.#active.set(id, { onlyRemoves: harms || isDeclared || onlyRemoves(kind, shape, fieldsOf(done)) });
    if (harms) for (const node of listOf(nodes)) this.#harmed.add(node);
    if (harms || listOf(parts).every((part) => onlyDelays(fieldsOf(fieldsOf(part)['trouble'])))) return;
    if (this.#options.faults?.some((one) => one.changesQuorum === true && baseName(one.name) === kind))
      this.#lasting.add(kind);
  }

  /** A fault after which a majority of the nodes may be no quorum. */
  lastingKind(): string | undefined {
    return [...this.#lasting].find((kind) => kind !== 'membership' || this.#options.areAllMembers?.() !== true);
  }

  /** Whether the node is down, or may have stopped on a bad disk. */
  isOut(node: NodeId): boolean {
    return this.#down.has(node) || this.#harmed.has(node);
  }

  /** Since when no fault has been in force and no node has started; infinite during a fault. */
  faultFreeSinceMs(): number {
    return this.#isChanging || this.#active.size > 0 ? Infinity : Math.max(this.#lastFaultMs, this.#lastStartMs);
  }

  /** The nodes that have to accept updates now. Null if they are no majority, or something else is wrong. */
  majority(): readonly NodeId[] | null {
    const { tiers, awaitsOperator } = this.#options;
    const majority = this.connected().filter((node) => !this.#harmed.has(node));
    const isExcused =
      this.#isChanging ||
      [...this.#active.values()].some((fault) => !fault.onlyRemoves) ||
      this.lastingKind() !== undefined ||
      tiers.some(({ nodes }) => nodes.filter((node) => majority.includes(node)).length < majorityOf(nodes.length)) ||
      (majority.length < this.nodes.length && awaitsOperator?.() === true);
    return isExcused ? null : majority;
  }

  /** Empty unless the other nodes are out: a leader that can still send may keep its followers from electing another. */
  connected(): readonly NodeId[] {
    const { tiers } = this.#options;
    const majority = tiers.flatMap((view) => view.nodes.filter((node) => view.isAvailable(node)));
    const fits = (view: ClusterView, node: NodeId): boolean =>
      majority.includes(node)
        ? majority.every((other) => view.areConnected(node, other))
        : !view.isUp(node) || view.directionsCut(node, majority) >= (toleratesOneWayCuts(this.#system) ? 1 : 2);
    return tiers.every((view) => view.nodes.every((node) => fits(view, node))) ? majority : [];
  }

  /** How long after `atMs` TCP may still keep these nodes apart. */
  backoffMs(atMs: number, nodes = this.nodes): number {
    this.#backoff?.update(this.#lastFaultMs);
    return this.#backoff?.remainingMs(nodes, atMs) ?? 0;
  }
}
