/**
 * Delays, reorders and duplicates packets. In each node's network namespace, an nftables table of the IP family selects
 * packets at random and counts them. The kernel's netem then delays them, or `delay-queue.ts` where there is no netem.
 * netem could select packets itself, but would not report whether it affected any.
 */

import type { NodeId } from '../definitions/protocol.ts';
import { modulePath } from '../core/package.ts';
import { bundleCall } from './protocol-host/bundle.ts';
import { bridgeCauses, countersOf, packetsIn, someOf, type bridgeTable } from './bridge-table.ts';
import { delayCommand, markFor, markOfOurs, queueScript } from './delay-queue.ts';
import {
  checkRules,
  packetCausesBy,
  packetEffects,
  type Capabilities,
  type Edge,
  type NetworkFaults,
  type PacketCapability,
  type PacketCause,
  type PacketEffectBy,
  type PacketRule,
} from './faults.ts';
import { assignBands, netemOptions, type Bands } from './netem.ts';
import { settled } from './settled.ts';
import type { Command } from './tools.ts';

type NodeEffect = PacketEffectBy<'node'>;
type Amounts = Readonly<Record<NodeEffect, number>>;
const none: Amounts = { delayMs: 0, jitterMs: 0, duplicate: 0, reorder: 0 };
const effects = Object.keys(none) as readonly NodeEffect[];

/**
 * The extra delay of a reordered packet: longer than the gap between most packets, and shorter than TCP's
 * retransmission timeout.
 */
const heldBackMs = 50;

export interface NodeTablesOptions {
  /** IPv4 addresses. */
  readonly addresses: Readonly<Record<NodeId, string>>;
  /** What delays packets. */
  readonly delayedBy: 'netem' | 'queue';
  /** The path of the node's network namespace, or with `enter` any name of it; null while it has none. */
  readonly namespaceOf: (node: NodeId) => Promise<string | null>;
  /** Runs a command, and resolves to what it printed. */
  readonly run: (command: Command) => Promise<string>;
  /**
   * Starts a program. Once it has printed `ready`, resolves to a function that kills it. It ends with the cluster in
   * any case.
   */
  readonly serve: (argv: Command['argv']) => Promise<() => void>;
  /** Starts tools inside a namespace. Without it, `run` and `serve` enter namespaces with nsenter. */
  readonly enter?: ((namespace: string) => Promise<NamespaceTools>) | undefined;
  /** Repeats an update that has failed, where a namespace may vanish before `namespaceOf` knows that. */
  readonly retrying?: (update: () => Promise<void>) => Promise<void>;
}

/** Runs commands inside one network namespace. */
export interface NamespaceTools extends Pick<NodeTablesOptions, 'run' | 'serve'> {
  readonly close: () => void;
}

/** Combines the bridge's table and the nodes' tables. */
export const faultsOf = (
  table: ReturnType<typeof bridgeTable>,
  inNodes: ReturnType<typeof nodeTables>,
  capabilities: Pick<Capabilities, PacketCapability>,
): NetworkFaults => ({
  cut: table.cut,
  async shape(rules) {
    checkRules(rules, capabilities);
    await Promise.all([table.shape(rules), inNodes.shape(rules)]);
  },
  async dropped(cause, edges) {
    if (cause === undefined) return (await table.dropped()) + (await inNodes.hits());
    return bridgeCauses.includes(cause) ? table.dropped(cause, edges) : inNodes.hits(cause);
  },
});

/**
 * netem delays outgoing packets. The queue delays incoming ones, because TCP sends almost nothing while its own machine
 * holds its packets; netem hides that from TCP.
 */
const hooks = {
  netem: { hook: 'postrouting', other: 'daddr', ends: ([from, to]: Edge): Edge => [from, to] },
  queue: { hook: 'prerouting', other: 'saddr', ends: ([from, to]: Edge): Edge => [to, from] },
} as const;

/** Only packets without our mark go through `shape`, so that a duplicate, which has the mark, is not shaped again. */
const table = (hook: string): string => `table ip clew {
  ${countersOf(packetCausesBy('node'))}
  chain shape { }
  chain pass {
    type filter hook ${hook} priority mangle - 10; policy accept;
    meta mark & ${markOfOurs} == 0 jump shape
  }
  chain hold {
    type filter hook ${hook} priority mangle; policy accept;
  }
}
`;

/** One node's network namespace, with a table in it. */
interface Network {
  readonly path: string;
  readonly tools: NamespaceTools | undefined;
  /** The last listing of its counters. */
  counters: string;
  /** Whether the current rules count packets. */
  isCounting: boolean;
  bands: Bands;
  queue: Queue | null;
}

/** A program that delays packets in some networks. */
interface Queue {
  readonly end: () => void;
  networks: number;
}

export function nodeTables(options: NodeTablesOptions) {
  const { delayedBy, namespaceOf, run, serve, enter, retrying = (once: () => Promise<void>) => once() } = options;
  const networks = new Map<NodeId, Network>();
  let wanted: Wanted = new Map();
  /** The counters of namespaces that no longer exist. */
  let pastCounters = '';

  const inside = ({ path, tools }: Network, argv: Command['argv'], input = ''): Promise<string> =>
    tools?.run({ argv, input }) ?? run({ argv: ['nsenter', `--net=${path}`, ...argv], input });
  const nft = (network: Network, script: string): Promise<string> => inside(network, ['nft', '-f', '-'], script);

  const forget = (node: NodeId, { counters, queue, tools }: Network): void => {
    pastCounters += counters;
    networks.delete(node);
    if (queue !== null && --queue.networks === 0) queue.end();
    tools?.close();
  };
  const networkOf = async (node: NodeId): Promise<Network | null> => {
    const known = networks.get(node);
    if (known === undefined && !wanted.has(node)) return null;
    const path = await namespaceOf(node);
    if (known?.path === path) return known;
    if (known !== undefined) forget(node, known);
    if (path === null || !wanted.has(node)) return null;
    const tools = await enter?.(path);
    const made = { path, tools, counters: '', isCounting: false, bands: new Map(), queue: null };
    await nft(made, table(hooks[delayedBy].hook)).catch((thrown: unknown) => {
      tools?.close();
      throw thrown;
    });
    networks.set(node, made);
    return made;
  };
  /** One program serves all of them, so with `tools` there can be only one. */
  const addQueues = async (without: readonly Network[]): Promise<void> => {
    if (without.length === 0) return;
    // Start the program first: packets pass through a queue that has no listener.
    const call = 'delayPackets(process.argv.slice(2).map(Number))';
    const program = await bundleCall('delay-queue', modulePath(import.meta.url, './delay-queue'), call);
    const command = delayCommand(
      program.path,
      without.map(({ path, tools }) => (tools === undefined ? path : null)),
    );
    const queue = { end: await (without[0]?.tools?.serve ?? serve)(command), networks: without.length };
    try {
      await settled(without.map((network) => inside(network, ['sh', '-c', queueScript])));
    } catch (thrown) {
      // A queue can have only one listener, and a retry starts another.
      queue.end();
      throw thrown;
    }
    for (const network of without) network.queue = queue;
  };
  /** Updates are serialized, since nodes may start while rules change. */
  let last: Promise<unknown> = Promise.resolve();
  const update = (nodes: Iterable<NodeId>): Promise<void> => {
    const next = last.then(() => retrying(() => updateNow(nodes)));
    last = next.catch(() => undefined);
    return next;
  };
  const updateNow = async (nodes: Iterable<NodeId>): Promise<void> => {
    const found = await settled(
      [...new Set(nodes)].map(async (node) => {
        const network = await networkOf(node);
        return network === null
          ? []
          : [{ network, ...shapingOf(wanted.get(node) ?? new Map(), options, network.bands) }];
      }),
    );
    const all = found.flat();
    if (delayedBy === 'queue') {
      const without = all.flatMap(({ network, isLate }) => (isLate && network.queue === null ? [network] : []));
      await settled((enter === undefined ? [without] : without.map((network) => [network])).map(addQueues));
    }
    await settled(
      all.map(async ({ network, rules, netem }) => {
        // Before the rules that send packets to these bands.
        if (netem.commands.length > 0) await inside(network, ['tc', '-batch', '-'], lines(netem.commands));
        network.bands = netem.bands;
        network.isCounting = rules.some((rule) => rule.includes('counter'));
        await nft(network, lines(['flush chain ip clew shape', ...rules]));
      }),
    );
  };

  return {
    /** Applies exactly these rules, except for the effects of the bridge's table. */
    async shape(rules: readonly PacketRule[]): Promise<void> {
      wanted = amountsByNode(rules, delayedBy);
      await update([...networks.keys(), ...wanted.keys()]);
    },
    /** Call this when a node has a new network namespace, to apply the current rules there. */
    renew: (node: NodeId): Promise<void> => update([node]),
    /** Packets duplicated or reordered since the start. */
    async hits(cause?: PacketCause): Promise<number> {
      await Promise.all(
        [...networks.values()].map(async (network) => {
          if (!network.isCounting) return;
          // A node that has just exited keeps its last count.
          const listing = await nft(network, 'list counters table ip clew\n').catch(() => '');
          if (packetsIn(listing) !== null) network.counters = listing;
        }),
      );
      return packetsIn(pastCounters + [...networks.values()].map(({ counters }) => counters).join(''), cause) ?? 0;
    },
    /** Kills the queue programs, and the tools of `enter`. */
    close(): void {
      for (const [node, network] of networks) forget(node, network);
    },
  };
}

const lines = (commands: readonly string[]): string => `${commands.join('\n')}\n`;

/** For each node whose table must act, the effects on its link with each peer. */
type Wanted = ReadonlyMap<NodeId, ReadonlyMap<NodeId, Amounts>>;

function amountsByNode(rules: readonly PacketRule[], delayedBy: NodeTablesOptions['delayedBy']): Wanted {
  const result = new Map<NodeId, Map<NodeId, Amounts>>();
  for (const rule of rules) {
    if (!effects.some((effect) => (rule[effect] ?? 0) > 0)) continue;
    for (const [node, other] of rule.edges.map(hooks[delayedBy].ends)) {
      const mine = result.get(node) ?? new Map<NodeId, Amounts>();
      const before = mine.get(other) ?? none;
      const merged = effects.map((effect) => [effect, packetEffects[effect].merge(before[effect], rule[effect] ?? 0)]);
      result.set(node, mine.set(other, Object.fromEntries(merged) as Amounts));
    }
  }
  return result;
}

interface Shaping {
  /** For nft. */
  readonly rules: readonly string[];
  /** For tc. */
  readonly netem: ReturnType<typeof assignBands>;
  readonly isLate: boolean;
}

/** The nftables rules and tc commands for one node. */
function shapingOf(
  mine: ReadonlyMap<NodeId, Amounts>,
  { addresses, delayedBy }: NodeTablesOptions,
  bands: Bands,
): Shaping {
  const delays = [...mine.values()].flatMap(({ delayMs, jitterMs, reorder }) => [
    ...(delayMs + jitterMs > 0 ? [netemOptions(delayMs, jitterMs)] : []),
    ...(reorder > 0 ? [netemOptions(delayMs + heldBackMs, jitterMs)] : []),
  ]);
  const netem = assignBands(bands, new Set(delayedBy === 'netem' ? delays : []));
  /** The nftables statement that delays a packet. */
  const late = (delayMs: number, jitterMs: number): string => {
    const mark = `meta mark set ${markOfOurs}`;
    if (delayMs + jitterMs === 0) return mark;
    if (delayedBy === 'queue') return `meta mark set ${markFor(delayMs, jitterMs)}`;
    return `${mark} meta priority set ${netem.bands.get(netemOptions(delayMs, jitterMs))}`;
  };
  const rules = [...mine].flatMap(([other, { delayMs, jitterMs, reorder, duplicate }]) => {
    const add = (what: string): string =>
      `add rule ip clew shape ip ${hooks[delayedBy].other} ${addresses[other]} ${what}`;
    const some = (cause: PacketCause, share: number, what: string): readonly string[] =>
      share > 0 ? [add(`${someOf(share)}counter name by_${cause} ${what}`)] : [];
    return [
      add(late(delayMs, jitterMs)),
      ...(reorder > 0 ? some('reorder', reorder, late(delayMs + heldBackMs, jitterMs)) : []),
      ...some('duplicate', duplicate, 'dup to ip daddr'),
    ];
  });
  return { rules, netem, isLate: delays.length > 0 };
}
