/** Implements `NemesisTarget` on a cluster: overlapping faults are merged, and ending one leaves the others active. */

import type { Edge, FaultControl } from '../../src/cluster/faults.ts';
import { messageOf } from '../../src/core/errors.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Answered, ClientControl, Hold, Holding, NemesisTarget, Release } from '../fault.ts';
import { unsupported } from './layer.ts';
import { leadersIn, type Claim } from '../selection/leaders.ts';
import { untilObserved } from '../effects/measure.ts';
import { memoryBudget, type MemoryBudget } from '../selection/memory.ts';
import { mergedProcesses, type MergedProcesses } from './merged-processes.ts';
import { mergedFaults, type MergedFaults } from './merged-faults.ts';
import { mergeRules } from './packet-rules.ts';
import { edgeKey } from '../topology.ts';
import { product, primitiveFaultName, type Trouble, type TroubleName, type Troubles } from './primitive-faults.ts';
import { badDiskFaults } from './bad-disk.ts';

const noClients: ClientControl = { clients: 0, killClient: () => Promise.resolve(null) };

const hasEdge = (edges: readonly Edge[], [a, b]: Edge): boolean => edges.some(([from, to]) => from === a && to === b);

function claimsOf(control: FaultControl, nodes: readonly NodeId[]): Promise<readonly Claim[]> {
  if (control.probesOf === undefined || nodes.length === 0)
    return Promise.all(nodes.map(async (node) => ({ node, probes: (await control.observe(node))?.probes })));
  return control.probesOf(nodes).then((probes) => nodes.map((node, i) => ({ node, probes: probes[i] })));
}

/** Expects that all nodes run and nothing is broken at the start, and that all faults go through it, not through `control`. */
export function nemesisTarget(
  control: FaultControl,
  memory: MemoryBudget = memoryBudget(),
  clientControl: ClientControl = noClients,
  maxClockSkewMs = Infinity,
): NemesisTarget {
  const merged = mergedFaults(control);
  const nodes = mergedProcesses(control, maxClockSkewMs / 2);
  const { losePower, isOff } = powerSupply(control, nodes);
  const own = ownWays(control, merged, nodes, losePower, clientControl) as Readonly<
    Partial<Record<TroubleName, (primitive: Trouble) => Promise<Holding>>>
  >;
  const hold = ((primitive: Trouble) => (own[primitiveFaultName(primitive)] ?? merged.hold)(primitive)) as Hold;
  const isPartitioned = (edge: Edge): boolean => merged.present('partition').some(({ edges }) => hasEdge(edges, edge));
  const target: NemesisTarget = {
    nodes: control.nodes,
    clock: control.clock,
    capabilities: control.capabilities,
    observe: (node) => control.observe(node),
    ...(control.isUp === undefined ? {} : { isUp: (node) => control.isUp?.(node) === true }),
    ...(control.versions === undefined ? {} : { versions: control.versions }),
    timeouts: async (node) => (await control.timeouts?.(node)) ?? [],
    ...omitUndefined({
      place: control.place,
      run: control.run,
      atEnd: control.atEnd,
      pods: control.pods,
      bypass: control.bypass,
      damageFiles: control.damageFiles,
      whyDiskUnused: control.whyDiskUnused,
    }),
    ...waysOf(hold),
    losePower,
    unsynced: async (node) => (await control.unsynced?.(node)) ?? null,
    clients: clientControl.clients,
    mayKill: memory.spend,
    isPartitioned,
    isOff,
    hasBlackhole: (edge) => hasBlackhole(merged, edge),
    isCut: (edge) =>
      isPartitioned(edge) || merged.present('packet.clogged').some(({ clogged }) => hasEdge(clogged, edge)),
    delayOf: (edge) => delayOf(merged, edge),
    state: (node) => ({
      ...nodes.state(node),
      ...(control.hasLeft?.(node) === true ? { status: 'dead' as const } : {}),
    }),
    skewMs: nodes.skewMs,
    isSkewed: nodes.isSkewed,
    skewSlackMs: nodes.skewSlackMs,
    skewChanges: nodes.skewChanges,
    timerRate: (node) => product(merged.present('clock.timerRate', node).map(({ timerRate }) => timerRate)),
    async leaders(choice) {
      const running = control.nodes.filter((node) => nodes.state(node).status === 'running');
      return leadersIn(await claimsOf(control, running), choice);
    },
    async clear(timeoutMs) {
      const { gather } = control;
      const errors: string[] = [];
      const attempt = async <T>(what: string, action: () => Promise<T>, otherwise: T): Promise<T> => {
        try {
          return await action();
        } catch (error) {
          errors.push(`${what}: ${messageOf(error)}`);
          return otherwise;
        }
      };
      await attempt('healing the network', () => merged.clear(), undefined);
      const bring = async (node: NodeId): Promise<boolean> => {
        await attempt(`healing ${node}`, () => merged.clear(node), undefined);
        return attempt(`bringing back ${node}`, () => nodes.clear(node), false);
      };
      /** A removed node can rejoin only when the others are up. */
      const gathered = async (): Promise<ReadonlyMap<NodeId, boolean>> => {
        const started = new Map<NodeId, boolean>();
        await Promise.all(control.nodes.map(async (node) => started.set(node, await bring(node))));
        await attempt('letting nodes join again', async () => gather?.(timeoutMs), undefined);
        return started;
      };
      const before = gather === undefined ? null : await gathered();
      const brought = await Promise.all(
        control.nodes.map(async (node) => {
          const started = before?.get(node) ?? (await bring(node));
          const lost = nodes.state(node).status === 'lost';
          const answers = lost
            ? null
            : await attempt(`asking ${node}`, () => untilObserved(target, node, timeoutMs), null);
          return { node, started, lost, silent: answers === null && !lost };
        }),
      );
      const those = (which: 'started' | 'silent' | 'lost') =>
        brought.filter((found) => found[which]).map(({ node }) => node);
      const lost = those('lost');
      return { started: those('started'), silent: those('silent'), ...(lost.length > 0 ? { lost } : {}), errors };
    },
  };
  return target;
}

const hasBlackhole = (merged: MergedFaults, [client, server]: Edge): boolean =>
  merged
    .present('connection', server)
    .some(({ losesPackets, hits, from = client }) => losesPackets === true && (hits !== 'open' || from === client));

function delayOf(merged: MergedFaults, edge: Edge) {
  const rules = mergeRules(merged.present('packet.rules').flatMap((one) => one.rules));
  const rule = rules.find(({ edges }) => edges.some((other) => edgeKey(other) === edgeKey(edge)));
  return { delayMs: rule?.delayMs ?? 0, jitterMs: rule?.jitterMs ?? 0 };
}

/** The primitive faults that need more than one call to the cluster with a merged value. */
function ownWays(
  control: FaultControl,
  merged: MergedFaults,
  nodes: MergedProcesses,
  losePower: (node: NodeId) => Promise<boolean>,
  clientControl: ClientControl,
): { readonly [Name in TroubleName]?: (primitive: Troubles[Name]) => Promise<Holding> } {
  const answered = <Answer>(answer: Answer): Answered<Answer> => ({ answer, release: () => Promise.resolve() });
  return {
    kill: async ({ node, graceMs }) => ({ release: await nodes.holdDead(node, graceMs) }),
    async power({ node }) {
      const release = await nodes.holdDead(node);
      await losePower(node);
      return { release };
    },
    hold: async (primitive) => ({
      ...(await merged.hold(primitive)),
      held: () => control.calls?.heldBy(primitive) ?? null,
    }),
    async 'hold.site'(primitive) {
      const { release } = await merged.hold(primitive);
      const { reachedMs: _reachedMs, at: _at, ...unreached } = primitive;
      const narrowed = (): Trouble => ({ kind: 'hold', ...(control.sites?.heldBy(primitive) ?? unreached) });
      return { release, narrowed };
    },
    pause: async ({ node }) => ({ release: await nodes.holdPaused(node) }),
    'clock.skew': ({ node, skew }) => nodes.addSkew(node, skew),
    'disk.damage': async ({ node, damage }) =>
      answered(await (control.damage ?? unsupported(control, 'disk'))(node, damage)),
    stall: async (primitive) => ({
      ...(await merged.hold(primitive)),
      narrowed: () => ({ ...primitive, lines: control.stalledLines?.(primitive.node, primitive.seed) ?? [] }),
    }),
    client: async ({ thread }) => answered(await clientControl.killClient(thread)),
    quiet: () => Promise.resolve({ release: clientControl.hush?.() ?? (() => Promise.resolve()) }),
    move: async ({ request }) => answered((await control.request?.(request)) ?? null),
    membership: async ({ node, request }) => answered((await control.ask?.(node, request)) ?? null),
    upgrade: ({ node, to }) => Promise.resolve(answered(control.versions?.set(node, to))),
    async command({ node, name }) {
      const action = (control.beginAction ?? unsupported(control, 'commands'))(node, name);
      // The fault reports a `stop` that fails. A replay goes on, as the run did.
      return { ...answered(action), release: () => Promise.allSettled([action.stop()]).then(() => undefined) };
    },
    ...badDiskFaults(control, nodes),
    byzantine: () => Promise.resolve(answered(null)),
  };
}

/** The shorthands for `hold`, one for each common primitive fault. */
export function waysOf(hold: Hold) {
  const released = async (primitive: Trouble): Promise<Release> => (await hold(primitive)).release;
  const none = () => Promise.resolve(0);
  return {
    hold,
    addCut: (edges) => released({ kind: 'partition', edges }),
    addShape: (rules) => hold({ kind: 'packet', rules }),
    addClog: (clogged) => released({ kind: 'packet', clogged }),
    holdDead: (node, graceMs) => released({ kind: 'kill', node, ...omitUndefined({ graceMs }) }),
    holdPaused: (node) => released({ kind: 'pause', node }),
    holdSlow: (node, perEventMs) => released({ kind: 'pause', node, perEventMs }),
    addDiskTrouble: (node, trouble) => released({ kind: 'disk', node, trouble }),
    addTimerRate: (node, timerRate) => released({ kind: 'clock', node, timerRate }),
    addSkew: (node, skew) => hold({ kind: 'clock', node, skew }),
    async addHttpTrouble(node, trouble) {
      const { release, effectCount = none } = await hold({ kind: 'http', node, trouble });
      return { release, troubled: effectCount };
    },
    async addAdversary() {
      const { release, effectCount = none } = await hold({ kind: 'adversary' });
      return { release, delayed: effectCount };
    },
    damage: async (node, damage) => (await hold({ kind: 'disk', node, damage })).answer,
    killClient: async (thread) => (await hold({ kind: 'client', thread })).answer,
    request: async (request) => (await hold({ kind: 'move', request })).answer,
    ask: async (node, request) => (await hold({ kind: 'membership', node, request })).answer,
  } satisfies Partial<NemesisTarget>;
}

function powerSupply(control: FaultControl, nodes: MergedProcesses) {
  /** When each node had died, as of its latest power cut. The power is back once that state has changed. */
  const offSince = new Map<NodeId, number>();
  const losePower = async (node: NodeId): Promise<boolean> => {
    offSince.set(node, nodes.state(node).since);
    return (control.losePower ?? unsupported(control, 'power'))(node);
  };
  const isOff = (node: NodeId): boolean =>
    nodes.state(node).status === 'dead' && nodes.state(node).since === offSince.get(node);
  return { losePower, isOff };
}
