/** Builds one cluster's network inside its namespaces, and implements its faults. */

import type { NodeId } from '../../definitions/protocol.ts';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { addressesIn, gatewayOf } from '../addresses.ts';
import { bridgeTable } from '../bridge-table.ts';
import { checkRules, type Edge, type NetworkFaults } from '../faults.ts';
import { recordGatewayCalls } from '../gateway-calls.ts';
import type { Features } from '../namespaces.ts';
import { faultsOf, nodeTables } from '../node-tables.ts';
import type { AgentClient } from './agent-client.ts';

/** Invisible outside the namespaces. */
const subnet = '10.87.0.0/16';

/** The address of programs that run outside all nodes, such as the clients. */
export const outside = gatewayOf(subnet);

export const bridgeName = 'clew';

type Addresses = Readonly<Record<NodeId, string>>;

export const addressesOf = (nodes: readonly NodeId[]): Addresses => addressesIn(subnet, nodes);

/** Each node has a network namespace named after it. */
export const namespaceOf = (node: NodeId): string => `/run/netns/${node}`;

/** Makes a bridge, and for each node a namespace with an interface `eth0` on it. */
export async function buildNetwork(
  agent: AgentClient,
  addresses: Addresses,
  features: Features,
): Promise<NetworkFaults> {
  const nodes = Object.keys(addresses);
  const bits = subnet.split('/')[1];
  const bridge = [
    'link set lo up',
    `link add ${bridgeName} type bridge`,
    `addr add ${outside}/${bits} dev ${bridgeName}`,
    `link set ${bridgeName} up`,
  ];
  const ports = nodes.flatMap((node, i) => [
    `netns add ${node}`,
    `link add v${i} type veth peer name eth0 netns ${node}`,
    `link set v${i} master ${bridgeName} up`,
  ]);
  try {
    await ip(agent, [...bridge, ...ports]);
    await Promise.all(
      nodes.map((node) =>
        ip(agent, ['link set lo up', `addr add ${addresses[node]}/${bits} dev eth0`, 'link set eth0 up'], node),
      ),
    );
    return await installFaults(agent, addresses, features);
  } catch (error) {
    throw new RunError(`can't build the network: ${messageOf(error)}`);
  }
}

/** Runs `ip` commands in the node's namespace, or without a node in that of the bridge. */
const ip = ({ orders }: AgentClient, commands: readonly string[], node?: NodeId): Promise<string> =>
  orders.run({
    argv: ['ip', ...(node === undefined ? [] : ['-n', node]), '-batch', '-'],
    input: `${commands.join('\n')}\n`,
  });

/** Implements network faults with nftables where that works, and otherwise with static neighbour entries. */
async function installFaults(agent: AgentClient, addresses: Addresses, features: Features): Promise<NetworkFaults> {
  const { orders } = agent;
  if (features.nft === true) {
    const name = 'clew_netns';
    const table = bridgeTable({ name, addresses, run: orders.nft });
    const inNodes = nodeTables({
      addresses,
      delayedBy: features.netem === true ? 'netem' : 'queue',
      namespaceOf: (node) => Promise.resolve(namespaceOf(node)),
      run: orders.run,
      async serve(argv) {
        await orders.serve(argv);
        // The networks that it serves last as long as the cluster.
        return () => undefined;
      },
    });
    await table.install();
    const bypass = await recordGatewayCalls({ name, addresses, gateway: outside, run: orders.nft });
    return { ...faultsOf(table, inNodes, features), bypass };
  }
  return {
    cut: neighbourCuts(agent, addresses),
    shape(rules) {
      checkRules(rules, features);
      return Promise.resolve();
    },
    dropped: () => Promise.resolve(null),
  };
}

/** A locally administered MAC address that no interface has. */
const nowhere = '02:00:00:00:00:99';

/** Cuts exactly the given edges by pointing their neighbour entries at `nowhere`, on all nodes in parallel. */
function neighbourCuts(agent: AgentClient, addresses: Addresses): NetworkFaults['cut'] {
  let current: readonly Edge[] = [];
  return async (edges) => {
    const unknown = edges.flat().find((node) => addresses[node] === undefined);
    if (unknown !== undefined) throw new UsageError(`no node "${unknown}" in this cluster`);
    const before = current;
    current = edges;
    const changing = Object.keys(addresses).map(async (node) => {
      /** The addresses to which the node sends nothing. */
      const cutFrom = (all: readonly Edge[]): readonly string[] => [
        ...new Set(all.filter(([from]) => from === node).map(([, to]) => addresses[to] ?? '')),
      ];
      const [was, is] = [cutFrom(before), cutFrom(edges)];
      const commands = [
        ...is
          .filter((to) => !was.includes(to))
          .map((to) => `neigh replace ${to} lladdr ${nowhere} nud permanent dev eth0`),
        ...was.filter((to) => !is.includes(to)).map((to) => `neigh del ${to} dev eth0`),
      ];
      if (commands.length > 0) await ip(agent, commands, node);
    });
    await Promise.all(changing).catch((thrown: unknown) => {
      current = before;
      throw thrown;
    });
  };
}
