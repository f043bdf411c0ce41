/** The part of an engine's probe that loads each kind of network rule into the engine's kernel. */

import { messageOf } from '../../core/errors.ts';
import { gatewayOf, lastOf } from '../addresses.ts';
import { bridgeTable, packetsIn } from '../bridge-table.ts';
import { realClock } from '../clock.ts';
import type { PacketCapability, PacketRule } from '../faults.ts';
import { features, noFeatures } from '../namespaces.ts';
import { nodeFeatures, nodeProbes, probeScript, type NodeFeatures } from '../node-probes.ts';
import { hostNft, type Nft } from '../nft.ts';
import { thisMachine } from '../owner.ts';
import { startTimeout } from '../timeouts.ts';
import { findTool } from '../tools.ts';
import type { EngineFeatures, Support } from './features.ts';
import { tableNameFor, type EngineRun } from './owner.ts';
import { startPacketHelper } from './packet-helper.ts';
import { startSidecar } from './sidecar.ts';

type BridgeRules = Pick<EngineFeatures, 'cut' | 'loss' | 'bandwidth'>;

const packetTimeoutMs = 3000;
const pollMs = 20;

const noRules = (why: string): BridgeRules => ({ cut: why, loss: why, bandwidth: why });

/** Until `probeInContainer` has run. A fault that uses one of these without declaring it fails if the kernel refuses. */
const untried: NodeFeatures = { delay: true, reorder: true, duplicate: true, queue: true, netem: 'it was not tried' };

/** A container must be broadcasting from the last address of `subnet`. CLEW_DOCKER_SIDECAR=1 forces a sidecar. */
export async function probeRules(
  run: EngineRun,
  runId: string,
  subnet: string,
  { addresses, processes }: Pick<EngineFeatures, 'addresses' | 'processes'>,
): Promise<Pick<EngineFeatures, 'nft' | 'enteredBy' | 'delayedBy' | 'cut' | PacketCapability>> {
  const { CLEW_DOCKER_SIDECAR: forced, CLEW_SIDECAR_IMAGE: image = '' } = process.env;
  const isHere = addresses === true && processes === true && findTool('nft') !== null && forced !== '1' && image === '';
  const name = tableNameFor(runId, thisMachine().self);
  let nft: Nft | undefined;
  let onBridge: BridgeRules;
  try {
    nft = isHere ? hostNft(name) : await startSidecar(run, name);
    // This needs no kernel, and so tells a missing program from a missing module.
    await nft.run('describe ip saddr');
    onBridge = await tryRules(run, nft, name, subnet);
  } catch (thrown) {
    const mayInstall = image === '' && run.engine.runsOurPrograms && findTool('nft') === null;
    const step = mayInstall
      ? 'install the package nftables'
      : 'use an engine that allows --network=host, or set CLEW_SIDECAR_IMAGE to an image with sh and nft';
    onBridge = noRules(`nft does not run (${messageOf(thrown)}): ${step}`);
  } finally {
    await nft?.close();
  }
  // Containers whose processes are visible run on this kernel, so its own probes apply.
  const canEnter = processes === true && findTool('nft') !== null && forced !== '1';
  const inNodes = onBridge.cut !== true ? noFeatures(onBridge.cut) : canEnter ? features() : untried;
  return {
    nft: isHere ? 'host' : 'sidecar',
    enteredBy: canEnter ? 'host' : 'helper',
    ...onBridge,
    ...packetFeatures(inNodes),
  };
}

const packetFeatures = ({ delay, reorder, duplicate, netem }: NodeFeatures) =>
  ({ delay, reorder, duplicate, delayedBy: netem === true ? 'netem' : 'queue' }) as const;

/** Tries the rules of `node-tables.ts` in a container that has a network namespace of its own. */
export async function probeInContainer(run: EngineRun): Promise<ReturnType<typeof packetFeatures>> {
  try {
    const helper = await startPacketHelper(run, 'packets', 'none');
    const stdout = await helper.run({ argv: ['sh'], input: probeScript(nodeProbes('lo')) }).finally(helper.close);
    return packetFeatures(nodeFeatures({ stdout }));
  } catch (thrown) {
    const step =
      'use an engine that can fetch node:26-slim and allows --cap-add=NET_ADMIN, or run Clew as root on its machine';
    return packetFeatures(noFeatures(`the container that delays packets does not run (${messageOf(thrown)}): ${step}`));
  }
}

async function tryRules({ engine }: EngineRun, nft: Nft, name: string, subnet: string): Promise<BridgeRules> {
  const asRoot = 'use an engine that runs as root';
  const load = (what: string, module: string, loading: Promise<void>): Promise<Support> =>
    loading.then(
      () => true,
      (thrown: unknown) => {
        const isDenied = engine.isRootless && messageOf(thrown).includes('not permitted');
        const step = isDenied ? asRoot : `use an engine whose kernel has ${module} loaded`;
        return `the engine's kernel refuses rules for ${what} (${messageOf(thrown)}): ${step}`;
      },
    );
  const table = bridgeTable({ name, addresses: { from: lastOf(subnet), to: gatewayOf(subnet) }, run: nft.run });
  const edges = [['from', 'to']] as const;
  const cutting = table.install().then(() => table.cut(edges));
  const cut = await load('partitions', 'nf_tables for bridges', cutting);
  if (cut !== true) return noRules(cut);
  if (!(await seesPackets(nft, name, lastOf(subnet)))) {
    const step = engine.isRootless ? asRoot : 'use an engine that connects containers by a Linux bridge';
    return noRules(`the bridge of the containers is not in the engine's own network, where Clew's rules are: ${step}`);
  }
  const shape = (effect: Omit<PacketRule, 'edges'>): Promise<void> => table.shape([{ edges, ...effect }]);
  return {
    cut,
    loss: await load('packet loss', 'nft_meta', shape({ loss: 0.5 })),
    bandwidth: await load('bandwidth limits', 'nft_limit', shape({ bandwidthKbps: 64 })),
  };
}

/** Rules load in any network namespace, but only those in the bridge's have an effect. */
async function seesPackets(nft: Nft, name: string, source: string): Promise<boolean> {
  await nft.run(`add chain bridge ${name} seen { type filter hook prerouting priority -200; }
    add rule bridge ${name} seen ip saddr ${source} counter name by_cut`);
  const hasExpired = startTimeout(realClock, packetTimeoutMs);
  for (;;) {
    const isLast = hasExpired();
    if ((packetsIn(await nft.run(`list counters table bridge ${name}`)) ?? 0) > 0) return true;
    if (isLast) return false;
    await realClock.sleep(pollMs);
  }
}
