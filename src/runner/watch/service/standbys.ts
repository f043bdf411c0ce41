/** Decides whether a node may refuse calls that other nodes serve. */

import type { Definition } from '../../../definitions/definition.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { roleOf } from '../../../definitions/roles.ts';
import type { Row, ServiceTable } from './table.ts';

/** The leaders of different shards serve only their share of the updates. */
const active = { updates: 5, share: 0.9 } as const;

/** `possibly`: the node may be a standby, but does not look like one. */
export type Obligation = 'declared' | 'observed' | 'possibly' | false;

export class StandbyWatch {
  /**
   * The roles in which several nodes took updates side by side when they were asked, with '' for nodes without a role.
   * Undefined if they were not asked.
   */
  rolesWithoutStandbys: readonly string[] | undefined;
  readonly #system: Definition;
  readonly #table: ServiceTable;
  /** The counts of each row at the latest fault. */
  #atFault = new Map<Row, Pick<Row, 'served' | 'failed'>>();
  #beforeFaults: { readonly active: readonly Row[]; readonly serving: readonly Row[] } | undefined;

  constructor(system: Definition, table: ServiceTable, rolesWithoutStandbys?: readonly string[]) {
    this.#system = system;
    this.#table = table;
    this.rolesWithoutStandbys = rolesWithoutStandbys;
  }

  /** `writers` have taken updates side by side. */
  learn(writers: readonly NodeId[]): void {
    const byRole = Map.groupBy(writers, (node) => this.#roleOf(node));
    this.rolesWithoutStandbys = [...byRole].flatMap(([role, nodes]) => (nodes.length >= 2 ? role : []));
  }

  onFault(): void {
    this.#beforeFaults ??= {
      active: this.#activeNodes(),
      serving: this.#serving(0).filter(({ attempts }) => !attempts.some((one) => one.isServed === false)),
    };
    const rows = [...this.#table.updatesByNode.values()];
    this.#atFault = new Map(rows.map((row) => [row, { served: row.served, failed: row.failed }]));
  }

  /** For the row of a node that has failed since `sinceMs`. */
  obligationOf({ scope: { node = '', operation }, served }: Row, sinceMs: number): Obligation {
    const { everyNodeRecovers, everyNodeUpdates } = this.#system;
    if (everyNodeUpdates === true) return 'declared';
    if (everyNodeRecovers === false) return false;
    if (everyNodeRecovers === true && operation === undefined) return 'declared';
    // A role without standbys may still have a witness.
    if (this.#hasNoStandbys(node)) return served > 0 ? 'observed' : 'possibly';
    const now = this.#countPeers(this.#serving(sinceMs), node, operation);
    return (now >= 2 || now < this.#countPeers(this.#beforeFaults?.serving ?? [], node, operation)) && 'possibly';
  }

  /** Whether the node's refusals of this operation fit a standby, which serves only while it leads. */
  mayRefuse(node: NodeId, operation: string, hasLed: boolean): boolean {
    const { everyNodeRecovers, everyNodeUpdates } = this.#system;
    if (everyNodeUpdates === true || everyNodeRecovers === true || this.#hasNoStandbys(node)) return false;
    return hasLed || (this.#table.operationAt(operation, node)?.served ?? 0) === 0;
  }

  /** Whether the node may be meant to refuse updates, or even reads. */
  mayBeStandby(node: NodeId, isUpdate: boolean): boolean {
    const { everyNodeRecovers, everyNodeUpdates } = this.#system;
    return everyNodeUpdates !== true && (isUpdate || everyNodeRecovers !== true) && !this.#hasNoStandbys(node);
  }

  /** The nodes that have served this operation since `sinceMs`, if no other is expected to. Otherwise null. */
  nodesServing(operation: string, sinceMs: number): readonly NodeId[] | null {
    const nodesOf = (rows: readonly Row[]) =>
      rows.flatMap(({ scope }) => (scope.operation === operation ? (scope.node ?? []) : []));
    const [now, before] = [nodesOf(this.#serving(sinceMs)), nodesOf(this.#beforeFaults?.serving ?? [])];
    if (before.length > 0) return now.length >= before.length ? now : null;
    // The first fault came too early to tell, so each of the others must have refused it throughout the run.
    const refusesAll = (node: NodeId): boolean => {
      const row = this.#table.operationAt(operation, node);
      return row?.served === 0 && row.attempts.some(({ atMs, isServed }) => atMs >= sinceMs && isServed === false);
    };
    const others = [...this.#table.nodes.keys()].filter((node) => !now.includes(node));
    return now.length > 0 && others.every(refusesAll) ? now : null;
  }

  /** Without answers of the nodes, the calls of the load have to show it. */
  #hasNoStandbys(node: NodeId): boolean {
    return (
      this.rolesWithoutStandbys?.includes(this.#roleOf(node)) ??
      [this.#activeNodes(), this.#beforeFaults?.active ?? []].some((rows) => this.#countPeers(rows, node) >= 2)
    );
  }

  #roleOf(node: NodeId): string {
    return roleOf(this.#system, node) ?? '';
  }

  #activeNodes(): readonly Row[] {
    return [...this.#table.updatesByNode.values()].filter((row) => {
      const { served = 0, failed = 0 } = this.#atFault.get(row) ?? {};
      const calls = row.served - served + row.failed - failed;
      return row.served - served >= Math.max(active.updates, active.share * calls);
    });
  }

  #serving(sinceMs: number): readonly Row[] {
    const { nodes, operations } = this.#table;
    return [...nodes.values(), ...operations.values()].filter((row) => row.hasServedSince(sinceMs));
  }

  #countPeers(rows: readonly Row[], node: NodeId, operation?: string): number {
    const isPeer = ({ scope }: Row): boolean =>
      scope.operation === operation && scope.node !== undefined && this.#roleOf(scope.node) === this.#roleOf(node);
    return rows.filter(isPeer).length;
  }
}
