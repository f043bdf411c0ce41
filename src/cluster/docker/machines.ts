/**
 * The shared base of container clusters, for both protocols and servers: a network that supports faults, disks, and an
 * image with Node.js. Every external resource is labelled with the run and its owner, so that it can be found after
 * this process has died.
 */

import { dirname } from 'node:path/posix';

import type { NodeId } from '../../definitions/protocol.ts';
import { RunError, UsageError } from '../../core/errors.ts';
import { addressesIn, gatewayOf, lastOf } from '../addresses.ts';
import { bridgeTable } from '../bridge-table.ts';
import { realClock } from '../clock.ts';
import type { ClusterOptions } from '../cluster.ts';
import type { NetworkFaults } from '../faults.ts';
import { diskFolders, noDisk, type Disk } from '../disks.ts';
import { recordGatewayCalls } from '../gateway-calls.ts';
import { withRetries } from '../machines/slow-nodes.ts';
import { faultsOf, nodeTables, type NamespaceTools } from '../node-tables.ts';
import { removeLeftovers, removeRun, removeTables } from './clean.ts';
import { dockerCapabilities, type EngineFeatures, type ProbedEngine } from './features.ts';
import { nodeImage } from './image.ts';
import { bridgeOf, createNetwork } from './network.ts';
import { hostNft } from '../nft.ts';
import { diskDevices } from '../storage/devices.ts';
import { runCommand, serveCommand } from '../tools.ts';
import { nameOfRun, ownerLabel, runLabel, tableNameFor, type EngineRun } from './owner.ts';
import { formatOwner, thisMachine } from '../owner.ts';
import { makeWorkspace, removeWorkspace } from '../workspace.ts';
import { startPacketHelper } from './packet-helper.ts';
import { startRelay, type Relay } from './relay.ts';
import { startSidecar } from './sidecar.ts';

export type Machines = Awaited<ReturnType<typeof startMachines>>;

export interface MachinesOptions extends Pick<ClusterOptions, 'runId' | 'nodes'> {
  readonly engine: ProbedEngine;
  /** True if nodes get disks that can lose power, else the reason why not. */
  readonly power: true | string;
  /** Whether those disks can have the faults of `disk`. */
  readonly hasDiskFaults?: boolean;
  /** Whether the network is isolated from the outside. */
  readonly isInternal: boolean;
}

/** Leaves nothing behind when it fails. */
export async function startMachines(options: MachinesOptions) {
  const { engine, runId, nodes, power, isInternal } = options;
  const capabilities = dockerCapabilities(engine);
  /** A local folder, which is removed at the end. */
  const home = makeWorkspace(runId);
  const labels = { [runLabel]: runId, [ownerLabel]: formatOwner(thisMachine().self) };
  const run = { engine, name: nameOfRun(runId), labels };
  // Leftovers of other runs have other names and addresses, so their removal runs concurrently, and its errors are
  // ignored.
  const cleaning = removeLeftovers(engine, thisMachine()).catch(() => []);
  const devices = options.hasDiskFaults === true ? diskDevices() : undefined;
  let table: Table | null = null;
  /** Null if this process can reach the containers directly. */
  let relay: Relay | null = null;
  let endPrograms = (): void => undefined;
  let isStopped = false;
  const underWay = new Set<Promise<unknown>>();
  /** Makes `stop` wait for a request to the engine, which would otherwise create something after everything was removed. */
  const making = <Value>(work: Promise<Value>): Promise<Value> => {
    underWay.add(work);
    const done = (): void => void underWay.delete(work);
    work.then(done, done);
    return work;
  };
  const ends: Promise<unknown>[] = [];
  /** Stops and removes everything with this run's labels. `clear` then removes what containers left in `home`. */
  const stop = async (clear?: () => Promise<unknown>): Promise<void> => {
    isStopped = true;
    await devices?.heal();
    while (underWay.size > 0) await Promise.allSettled(underWay);
    endPrograms();
    relay?.close();
    // Close the table first, because it needs the sidecar that `removeRun` removes.
    await table?.close();
    await removeRun(engine, runId);
    await Promise.all(ends);
    await clear?.();
    removeWorkspace(home);
    await devices?.close();
  };
  try {
    const imaging = making(nodeImage(engine));
    const disking = making(diskFolders(power === true ? nodes : [], home, devices));
    const subnet = await createNetwork(run, isInternal);
    const addresses = addressesIn(subnet, nodes);
    if (engine.features.addresses !== true) relay = await startRelay(run, await imaging, lastOf(subnet));
    if (capabilities.cut === true)
      table = await openTable(run, runId, engine.features.nft, addresses, gatewayOf(subnet));
    await cleaning;
    const [image, disks] = [await imaging, await disking];
    let helpers = 0;
    const startHelperIn = (container: string): Promise<NamespaceTools> =>
      isStopped
        ? Promise.reject(new RunError('the cluster has been stopped'))
        : making(startPacketHelper(run, `packets-${++helpers}`, `container:${container}`));
    const { inNodes, joined, left } = tablesInNodes(addresses, engine.features, startHelperIn);
    endPrograms = inNodes.close;
    const network =
      table === null
        ? noFaults(String(capabilities.cut))
        : { ...faultsOf(table, inNodes, capabilities), bypass: table.bypass };
    return {
      ...run,
      home,
      image,
      addresses,
      relay,
      network,
      joined,
      left,
      making,
      stop,
      bridge: () => bridgeOf(run),
      access: `its containers: docker ps --all --filter label=${runLabel}=${runId}`,
      diskOf: (node: NodeId): Disk => disks.get(node) ?? noDisk(power),
      /** Makes `stop` wait for this promise, after it has removed all containers. */
      waitOnStop: (end: Promise<unknown>): void => void ends.push(end),
    };
  } catch (thrown) {
    await cleaning;
    await stop().catch(() => undefined);
    throw thrown;
  }
}

type Table = Awaited<ReturnType<typeof openTable>>;

/** Installs the bridge's nftables table, for partitions and packet loss. */
async function openTable(
  run: EngineRun,
  runId: string,
  place: 'host' | 'sidecar',
  addresses: Readonly<Record<NodeId, string>>,
  gateway: string,
) {
  const machine = thisMachine();
  const name = tableNameFor(runId, machine.self);
  const nft = place === 'host' ? hostNft(name) : await startSidecar(run, name);
  await removeTables(nft.run, machine);
  const table = bridgeTable({ name, addresses, run: nft.run });
  await table.install();
  const bypass = await recordGatewayCalls({ name, addresses, gateway, run: nft.run });
  return { ...table, bypass, close: nft.close };
}

/** A node's container that has been started. */
interface Started {
  readonly handle: { readonly id: string };
  pid(): Promise<number>;
}

/** The nftables tables inside the containers' network namespaces, which the engine recreates at every start. */
function tablesInNodes(
  addresses: Readonly<Record<NodeId, string>>,
  { delayedBy, enteredBy }: EngineFeatures,
  startHelperIn: (container: string) => Promise<NamespaceTools>,
) {
  const containers = new Map<NodeId, Started>();
  const isHelped = enteredBy === 'helper';
  const inNodes = nodeTables({
    addresses,
    delayedBy,
    async namespaceOf(node) {
      const container = containers.get(node);
      if (container === undefined) return null;
      const pid = await container.pid();
      // The pid tells a container's starts apart.
      return isHelped ? `${container.handle.id}/${pid}` : `/proc/${pid}/ns/net`;
    },
    run: runCommand,
    serve: serveCommand,
    enter: isHelped ? (namespace) => startHelperIn(dirname(namespace)) : undefined,
    retrying: (update) => withRetries(realClock, null, update),
  });
  return {
    inNodes,
    /** Call this whenever a node's container has started, since it has a new network interface. */
    async joined(node: NodeId, container: Started): Promise<void> {
      containers.set(node, container);
      await inNodes.renew(node);
    },
    /** Call this when the container has exited. */
    left: (node: NodeId): void => void containers.delete(node),
  };
}

/** Rejects all network faults, where the bridge's table is unavailable. */
function noFaults(why: string): NetworkFaults {
  const refuse = (): Promise<never> =>
    Promise.reject(new UsageError(`this cluster can't inject network faults: ${why}`));
  return { cut: refuse, shape: refuse, dropped: () => Promise.resolve(null) };
}
