/** Decides whether a node may refuse calls that other nodes serve. */

import type { Definition } from '../../../../systems/definition.ts';
import type { NodeId } from '../../../../systems/protocol.ts';
import { roleOf } from '../../../../systems/roles.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { Attempt, Row, ServiceTable } from './table.ts';

/** The leaders of different shards serve only their share of the updates. */
const active = { updates: 5, share: 0.9 } as const;

export interface StandbyOptions {
  /** The nodes with clients of their own. */
  readonly servers: readonly NodeId[];
  /** Otherwise two nodes that take turns may be an old primary and its successor. */
  readonly isLinearizable: boolean;
}

export function standbyWatch(system: Definition, table: ServiceTable, { servers, isLinearizable }: StandbyOptions) {
  /** By key: the nodes that have acknowledged its updates in turn, since the last fault or failed update. */
  const writers = new Map<string, readonly NodeId[]>();
  /** All servers have done so for one key. */
  let areAllActive = false;
  /** The counts of each row at the latest fault. */
  let atFault = new Map<Row, Pick<Row, 'served' | 'failed'>>();
  let beforeFaults: { readonly active: readonly Row[]; readonly serving: readonly Row[] } | undefined;
  const activeNodes = (): readonly Row[] =>
    [...table.updatesByNode.values()].filter((row) => {
      const { served = 0, failed = 0 } = atFault.get(row) ?? {};
      return (
        row.served - served >= Math.max(active.updates, active.share * (row.served - served + row.failed - failed))
      );
    });
  const serving = (sinceMs: number): readonly Row[] =>
    [...table.nodes.values(), ...table.operations.values()].filter((row) => row.hasServedSince(sinceMs));
  const countPeers = (rows: readonly Row[], node: NodeId, operation?: string): number =>
    rows.filter(
      ({ scope }) =>
        scope.operation === operation &&
        scope.node !== undefined &&
        roleOf(system, scope.node) === roleOf(system, node),
    ).length;
  return {
    onCompletion({ call, rows, isServed }: Attempt): void {
      if (areAllActive || servers.length < (isLinearizable ? 2 : 3) || !rows.includes(table.updates)) return;
      const [key] = keysOf(call);
      if (isServed !== true) writers.clear();
      else if (key !== undefined && table.hasKeys) {
        const earlier = writers.get(key) ?? [];
        if (earlier.at(-1) === call.node) return;
        const turns = [...earlier.slice(-3 * servers.length), call.node ?? ''];
        writers.set(key, turns);
        areAllActive = turns.length >= 3 && servers.every((node) => turns.includes(node));
      }
    },
    onFault(): void {
      writers.clear();
      beforeFaults ??= {
        active: activeNodes(),
        serving: serving(0).filter(({ attempts }) => !attempts.some((one) => one.isServed === false)),
      };
      atFault = new Map(
        [...table.updatesByNode.values()].map((row) => [row, { served: row.served, failed: row.failed }]),
      );
    },
    /** For the row of a node that has failed since `sinceMs`. `possibly`: it may be a standby, but does not look like one. */
    owes(
      { scope: { node = '', operation }, served }: Row,
      sinceMs: number,
    ): 'declared' | 'observed' | 'possibly' | false {
      if (system.everyNodeRecovers === false) return false;
      if (system.everyNodeRecovers === true && operation === undefined) return 'declared';
      // A role in which two nodes accept all updates at the same time has no standbys. It may have a witness.
      const hasNone = [activeNodes(), beforeFaults?.active ?? []].some((rows) => countPeers(rows, node) >= 2);
      if (hasNone || areAllActive) return served > 0 ? 'observed' : 'possibly';
      const now = countPeers(serving(sinceMs), node, operation);
      return (now >= 2 || now < countPeers(beforeFaults?.serving ?? [], node, operation)) && 'possibly';
    },
  };
}
