/**
 * The client of most workloads. It picks the implementation that fits the system: protocol, Byzantine protocol or
 * server.
 */

import type { Json, NodeId, Request } from '../definitions/protocol.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { believingClient } from './believing-client.ts';
import { declarationOf, plainDeclarations, type OperationDeclarations } from './declarations.ts';
import { protocolClient, type ProtocolClient } from './protocol-client.ts';
import type { ExpectedResults } from './results.ts';
import { serverClient, serverServiceClient } from './server-client.ts';
import type { Client, Workload } from './workload.ts';

/** More than any run has. */
const processesMax = 1_000_000;

/** For each process, how many clients it has opened that choose their own session. */
const opened = new WeakMap<Cluster, Map<number, number>>();

/**
 * A unique session number: the process number for its first client, and an offset one for each further client, such as
 * one for each watched node.
 */
function sessionOf(cluster: Cluster, process: number): number {
  const counts = opened.getOrInsertComputed(cluster, () => new Map());
  const before = counts.get(process) ?? 0;
  counts.set(process, before + 1);
  return process + before * processesMax;
}

/**
 * A client that trusts a single node or, for Byzantine fault-tolerant systems, f + 1 matching responses. `results`
 * applies only to servers.
 */
export function serviceClient(
  cluster: Cluster,
  home: NodeId,
  process: number,
  results?: ExpectedResults,
): ProtocolClient {
  if (cluster.runsServers === true) return serverServiceClient(cluster, home, results);
  const { traitorsMax } = cluster;
  return traitorsMax === null
    ? protocolClient(cluster, home)
    : believingClient(cluster, sessionOf(cluster, process), traitorsMax);
}

/**
 * Sends each operation as a request with the same name, key and value: `read` as a query, everything else as a command. For a Byzantine
 * system it asks all nodes; for a server, only its own node.
 */
export const requestClient = (cluster: Cluster, home: NodeId, process: number): Client =>
  declaredClient(plainDeclarations)(cluster, home, process);

/** The same for these operations, of which the reads are queries. */
export const declaredClient =
  (declared: OperationDeclarations): Workload['open'] =>
  (cluster, home, process) => {
    if (cluster.runsServers === true) return serverClient(cluster, home, declared);
    const client = serviceClient(cluster, home, process);
    return {
      invoke({ f, key, value }) {
        const request: Request = { f, ...(key === undefined ? {} : { key }), value: value as Json };
        return declarationOf(declared, f)?.kind === 'read' ? client.query(request) : client.command(request);
      },
      close: client.close,
    };
  };

/** The fields of a workload that follow from the declarations of its operations. */
export function declaring(declaredOperations: OperationDeclarations) {
  const all = Object.entries(declaredOperations).filter(([, { kind }]) => kind === 'update');
  const namesWhere = (isConditional: boolean): readonly string[] =>
    all.flatMap(([name, { refusals = [] }]) => (refusals.length > 0 === isConditional ? name : []));
  const [updates, conditionalUpdates] = [namesWhere(false), namesWhere(true)];
  return {
    declaredOperations,
    ...(updates.length > 0 && { updates }),
    ...(conditionalUpdates.length > 0 && { conditionalUpdates }),
    open: declaredClient(declaredOperations),
  } satisfies Partial<Workload>;
}
