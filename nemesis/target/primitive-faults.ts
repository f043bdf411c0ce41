/**
 * The table of primitive faults. A primitive fault has a single effect, on one node or set of links, for one interval.
 * The table defines how each is stored in a plan, how several of one kind merge, and how it is described. To add one,
 * add an entry to `Troubles` and a row to `primitiveFaults`; the type checker points out the rest.
 */

import {
  fileDamageKinds,
  packetEffects,
  type ConnectionFault,
  type DiskDamage,
  type DiskTrouble,
  type Edge,
  type FaultControl,
  type FileDamage,
  type HttpTrouble,
  type PacketRule,
  type Skew,
  type Stall,
  type Version,
} from '../../src/cluster/faults.ts';
import {
  callFailures,
  describeFailedCall,
  describeSite,
  type HeldSite,
  type SiteHold,
} from '../../src/cluster/sites.ts';
import {
  number,
  object,
  objects,
  oneOf,
  optional,
  text,
  texts,
  whole,
  type Check,
  type Checks,
} from '../../src/core/checks.ts';
import type { NodeId, Request } from '../../src/definitions/protocol.ts';
import { describeEdges, mergeRules, describeRule, union } from './packet-rules.ts';

export { describeEdges };

type At<Kind extends string, Fields = object> = { readonly kind: Kind; readonly node: NodeId } & Readonly<Fields>;

/**
 * Each key is the `kind` (the bundled fault that mainly causes this primitive fault), followed if necessary by the
 * field that distinguishes it from others of that kind.
 */
export interface Troubles {
  /** These edges are cut. */
  readonly partition: { readonly kind: 'partition'; readonly edges: readonly Edge[] };
  readonly 'packet.rules': { readonly kind: 'packet'; readonly rules: readonly PacketRule[] };
  /** Messages on these edges are queued. */
  readonly 'packet.clogged': { readonly kind: 'packet'; readonly clogged: readonly Edge[] };
  /** The node is dead, and restarts with the same disk. With `graceMs` it first gets that long for a clean shutdown. */
  readonly kill: At<'kill', { graceMs?: number }>;
  /** The same, and its disk has lost what was not synced. */
  readonly power: At<'power'>;
  /** The node is paused. */
  readonly pause: At<'pause'>;
  /** The node takes `perEventMs` longer for each event. */
  readonly 'pause.perEventMs': At<'pause', { perEventMs: number }>;
  readonly 'disk.trouble': At<'disk', { trouble: DiskTrouble }>;
  readonly 'disk.damage': At<'disk', { damage: DiskDamage }>;
  /** The node is dead, and restarts on damaged files. `changes` are from the recorded run, and have no effect. */
  readonly damage: At<'damage', { how: FileDamage; changes?: readonly string[] }>;
  /** The node is dead, and its machine reboots in good order: it syncs its disk, and loses its page cache. */
  readonly reboot: At<'reboot'>;
  /** An administrator repairs the node, if it is damaged and down. */
  readonly repair: At<'repair'>;
  readonly 'clock.skew': At<'clock', { skew: Skew }>;
  /** The node's monotonic clock and timers run `timerRate` times as fast. */
  readonly 'clock.timerRate': At<'clock', { timerRate: number }>;
  /** An external HTTP service misbehaves. */
  readonly http: At<'http', { trouble: HttpTrouble }>;
  /** The node executes requests, but this share of its responses is lost along with the connection. */
  readonly answer: At<'answer', { share: number }>;
  /** Connections to the node break or hang. */
  readonly connection: At<'connection', ConnectionFault>;
  /** The node's goroutines stall at some source lines. */
  readonly stall: At<'stall', Stall>;
  /**
   * The next call of a client stops at this step, from 1: a message, a file operation or a timer that it has led to. `before`
   * and `at` say what the step was when the run was recorded, and its source line; they have no effect.
   */
  readonly hold: { readonly kind: 'hold'; readonly step: number; readonly before?: string; readonly at?: string };
  /** A Linux program stops at a site. `reachedMs` and `at` are from the recorded run, and have no effect. */
  readonly 'hold.site': { readonly kind: 'hold' } & SiteHold & Partial<HeldSite>;
  /** The client of this thread dies. */
  readonly client: { readonly kind: 'client'; readonly thread: number };
  /** Clients invoke no operations. */
  readonly quiet: { readonly kind: 'quiet' };
  /** The system's adversary schedules message delivery. */
  readonly adversary: { readonly kind: 'adversary' };
  /** The system gets this request to move data, and completes the move by itself. */
  readonly move: { readonly kind: 'move'; readonly request: Request };
  /** An administrator asks this node to change the members or the leader. */
  readonly membership: At<'membership', { request: Request }>;
  /** From its next start on, the node runs this version. */
  readonly upgrade: At<'upgrade', { to: Version }>;
  /** An administrator runs this entry of the definition's `faultCommands` on the node. */
  readonly command: At<'command', { name: string }>;
  /** The cluster started the node as this kind of Byzantine node. */
  readonly byzantine: At<'byzantine', { traitor: string }>;
}

export type TroubleName = keyof Troubles;
/** A primitive fault, as it occurs in plans and runs. */
export type Trouble = Troubles[TroubleName];

/** A primitive fault from `atMs` to `untilMs` after the test's start. Null: until the next full heal, or permanently. */
export type FaultRecord = Trouble & { readonly atMs: number; readonly untilMs: number | null };

/** Validators for the values that a plan can refer to. */
interface Known {
  readonly node: Check;
  readonly edges: Check;
  readonly thread: Check;
  readonly moment: Check;
}

/** The cluster methods that set the merged state of a primitive fault, on one node or on the network. */
type ClusterMethod =
  | 'cut'
  | 'shape'
  | 'clog'
  | 'slow'
  | 'disk'
  | 'timers'
  | 'disturb'
  | 'loseAnswers'
  | 'breakConnections'
  | 'stall'
  | 'holdCalls'
  | 'holdSites'
  | 'adversary';
type Imposed<Name extends ClusterMethod> =
  Parameters<NonNullable<FaultControl[Name]>> extends [...unknown[], infer Value] ? Value : never;

/** How several primitive faults of one kind merge, and which cluster method applies the result. */
type Merging<Of> = {
  readonly [Name in ClusterMethod]: {
    readonly on: 'network' | 'node';
    readonly door: Name;
    readonly of: (all: readonly Of[]) => Imposed<Name>;
    /** Healing calls the cluster only if such a primitive fault is active. Other kinds are always healed. */
    readonly isRare?: true;
  };
}[ClusterMethod];

export interface Row<Of> {
  /** Validators for its fields in a plan. */
  readonly fields: (known: Known) => Checks;
  /** A short description for reports. */
  readonly describe: (primitive: Of, nodes: readonly string[]) => string;
  /** Absent if the primitive fault needs its own code in `target.ts`. */
  readonly merged?: Merging<Of>;
  /** `answered`: it ends with the response. `never`: it is never undone. Absent: it lasts until released. */
  readonly ends?: 'answered' | 'never';
}

const sum = (all: readonly number[]): number => all.reduce((so, ms) => so + ms, 0);
export const product = (all: readonly number[]): number => all.reduce((so, rate) => so * rate, 1);

const signed = (n: number): string => (n < 0 ? `−${String(-n)}` : `+${String(n)}`);
const offset = number(Number.MAX_SAFE_INTEGER, -Number.MAX_SAFE_INTEGER);
const some = object({ kind: text });
const request = object({ f: text });
const fileDamage = object({
  kind: oneOf(fileDamageKinds.filter((kind) => kind !== 'copy')),
  files: oneOf(['one', 'all', 'any']),
  like: optional(text),
  prefersSnapshot: optional(oneOf([true, false])),
  sparesTail: optional(oneOf([true, false])),
  bits: whole(0, 1024),
  seed: whole(0),
});

function atLines(lines: readonly string[] | undefined): string {
  if (lines === undefined) return '';
  return lines.length === 0 || lines.length > 3 ? ` at ${lines.length} lines` : ` at ${lines.join(', ')}`;
}

/** Validates a packet rule: every field other than `edges` must be a number. */
const rule = (edges: Check): Check =>
  object({ edges }, (found, place) => {
    const { edges: _, ...amounts } = found as Readonly<Record<string, unknown>>;
    return object(Object.fromEntries(Object.keys(amounts).map((name) => [name, number()])))(found, place);
  });

/** In the order in which everything is healed. */
export const primitiveFaults: { readonly [Name in TroubleName]: Row<Troubles[Name]> } = {
  partition: {
    fields: ({ edges }) => ({ edges }),
    merged: { on: 'network', door: 'cut', of: (all) => union(all.flatMap(({ edges }) => edges)) },
    describe: ({ edges }, nodes) => `cut ${describeEdges(edges, nodes)}`,
  },
  'packet.rules': {
    fields: ({ edges }) => ({ rules: objects('rule', rule(edges)) }),
    merged: { on: 'network', door: 'shape', of: (all) => mergeRules(all.flatMap(({ rules }) => rules)) },
    describe: ({ rules }, nodes) => rules.map((one) => describeRule(one, nodes)).join('; '),
  },
  'packet.clogged': {
    fields: ({ edges }) => ({ clogged: edges }),
    merged: { on: 'network', door: 'clog', of: (all) => union(all.flatMap(({ clogged }) => clogged)) },
    describe: ({ clogged }, nodes) => `held up: ${describeEdges(clogged, nodes)}`,
  },
  kill: {
    fields: ({ node, moment }) => ({ node, graceMs: optional(moment) }),
    describe: ({ node, graceMs }) => `${node} ${graceMs === undefined ? 'killed' : 'shut down'}`,
  },
  power: { fields: ({ node }) => ({ node }), describe: ({ node }) => `${node} without power` },
  pause: { fields: ({ node }) => ({ node }), describe: ({ node }) => `${node} paused` },
  'pause.perEventMs': {
    fields: ({ node, moment }) => ({ node, perEventMs: moment }),
    merged: { on: 'node', door: 'slow', of: (all) => sum(all.map(({ perEventMs }) => perEventMs)) },
    describe: ({ node, perEventMs }) => `${node} slow: ${perEventMs} ms an event`,
  },
  'disk.trouble': {
    fields: ({ node }) => ({ node, trouble: some }),
    merged: { on: 'node', door: 'disk', of: (all) => all.map(({ trouble }) => trouble) },
    describe: ({ node, trouble }) =>
      `${node}’s disk: ${trouble.kind}${trouble.kind === 'slow' ? ` by ${trouble.syncMs} ms` : ''}`,
  },
  'disk.damage': {
    fields: ({ node }) => ({ node, damage: some }),
    describe: ({ node, damage }) => `${node}’s disk: ${damage.kind}`,
    ends: 'never',
  },
  damage: {
    fields: ({ node }) => ({ node, how: fileDamage, changes: optional(texts) }),
    describe: ({ node, how, changes = [how.kind] }) => `${node}’s disk: ${changes.join(', ') || 'no file to damage'}`,
  },
  reboot: { fields: ({ node }) => ({ node }), describe: ({ node }) => `${node} reboots` },
  repair: { fields: ({ node }) => ({ node }), describe: ({ node }) => `${node} is repaired`, ends: 'answered' },
  'clock.skew': {
    fields: ({ node }) => ({ node, skew: object({ offsetMs: offset, rate: number() }) }),
    describe({ node, skew: { offsetMs, rate } }) {
      const runs = rate === 1 ? '' : `, runs ${rate} times as fast`;
      return `${node}’s clock jumps ${signed(offsetMs)} ms${runs}`;
    },
  },
  'clock.timerRate': {
    fields: ({ node }) => ({ node, timerRate: number() }),
    merged: { on: 'node', door: 'timers', of: (all) => product(all.map(({ timerRate }) => timerRate)) },
    describe: ({ node, timerRate }) => `${node}’s timers run ${timerRate} times as fast`,
  },
  http: {
    fields: ({ node, moment }) => {
      const kind = oneOf(['slow', 'error', 'silent', 'lost'] satisfies readonly HttpTrouble['kind'][]);
      return { node, trouble: object({ kind, ms: optional(moment), status: optional(whole(200, 599)) }) };
    },
    merged: { on: 'node', door: 'disturb', of: (all) => all.map(({ trouble }) => trouble) },
    describe({ node, trouble }) {
      const amount =
        trouble.kind === 'slow' ? ` by ${trouble.ms} ms` : trouble.kind === 'error' ? ` ${trouble.status}` : '';
      return `${node}’s answers: ${trouble.kind}${amount}`;
    },
  },
  answer: {
    fields: ({ node }) => ({ node, share: number(1) }),
    merged: {
      on: 'node',
      door: 'loseAnswers',
      of: (all) => all.reduce((so, { share }) => packetEffects.loss.merge(so, share), 0),
      isRare: true,
    },
    describe: ({ node, share }) => `${Math.round(100 * share)} % of ${node}’s answers lost`,
  },
  connection: {
    fields: ({ node }) => ({
      node,
      share: number(1),
      times: whole(0),
      hits: oneOf(['open', 'handshake', 'message']),
      how: oneOf(['close', 'reset', 'late']),
      losesPackets: optional(oneOf([true, false])),
      isSilent: optional(oneOf([true, false])),
      from: optional(node),
      at: optional(oneOf(['before', 'inside', 'after'])),
    }),
    merged: { on: 'node', door: 'breakConnections', of: (all) => all, isRare: true },
    describe({ node, from, hits, how, isSilent, losesPackets, at = 'before', times }) {
      const route = `${from === undefined || hits !== 'open' ? '' : `from ${from} `}to ${node}`;
      if (how === 'late' && losesPackets === true)
        return `${times === 1 ? `one connection ${route} loses` : `up to ${times} connections ${route} lose`} all packets`;
      const effect = {
        close: 'are closed',
        reset: isSilent === true ? 'are silently dropped' : 'are reset',
        late: 'hang',
      }[how];
      if (hits === 'open') return `open connections ${route} ${effect}`;
      const point = `${at} a ${hits === 'handshake' ? 'response of the handshake' : 'message'}`;
      return `connections to ${node} ${effect} ${point}, ${times === 1 ? 'once' : `up to ${times} times`}`;
    },
  },
  stall: {
    fields: ({ node }) => {
      const amounts = { ms: number(60_000), share: number(1), chance: number(1) };
      return { node, ...amounts, seed: whole(0), idleMs: optional(number(60_000)), lines: optional(texts) };
    },
    merged: { on: 'node', door: 'stall', of: (all) => all, isRare: true },
    describe: ({ node, ms, lines }) => `${node}’s goroutines stall for up to ${ms} ms${atLines(lines)}`,
  },
  hold: {
    fields: () => ({ step: whole(1, 1_000_000), before: optional(text), at: optional(text) }),
    merged: { on: 'network', door: 'holdCalls', of: (all) => all, isRare: true },
    describe: ({ step, before, at }) =>
      `a call is held ${before === undefined ? `at its step ${step}` : `before ${before}`}${at === undefined ? '' : `, ${at}`}`,
  },
  'hold.site': {
    fields: ({ node, moment }) => ({
      node,
      site: text,
      stops: oneOf(['thread', 'node']),
      skip: optional(whole(0)),
      fails: optional(oneOf(callFailures)),
      path: optional(text),
      reachedMs: optional(moment),
      at: optional(text),
    }),
    merged: { on: 'network', door: 'holdSites', of: (all) => all, isRare: true },
    describe: (hold) =>
      hold.fails !== undefined
        ? `${hold.node}’s disk: ${describeFailedCall(hold.fails, hold)}`
        : `${hold.stops === 'thread' ? 'a thread of ' : ''}${hold.node} is held before ${describeSite(hold)}`,
  },
  client: { fields: ({ thread }) => ({ thread }), describe: ({ thread }) => `client ${thread} died`, ends: 'never' },
  quiet: { fields: () => ({}), describe: () => 'clients call nothing' },
  adversary: {
    fields: () => ({}),
    merged: { on: 'network', door: 'adversary', of: (all) => all.length > 0, isRare: true },
    describe: () => 'an adversary delays messages',
  },
  move: {
    fields: () => ({ request }),
    describe: (primitive) => `asked for ${JSON.stringify(primitive.request)}`,
    ends: 'answered',
  },
  membership: {
    fields: ({ node }) => ({ node, request }),
    describe: (primitive) => `${primitive.node} asked for ${JSON.stringify(primitive.request)}`,
    ends: 'answered',
  },
  upgrade: {
    fields: ({ node }) => ({ node, to: oneOf(['old', 'new'] satisfies readonly Version[]) }),
    describe: ({ node, to }) => `${node} gets the ${to} version`,
    ends: 'answered',
  },
  command: { fields: ({ node }) => ({ node, name: text }), describe: ({ node, name }) => `${name} at ${node}` },
  byzantine: {
    fields: ({ node }) => ({ node, traitor: text }),
    describe: ({ node, traitor }) => `${node} is a traitor: ${traitor}`,
    ends: 'never',
  },
};

const names = Object.keys(primitiveFaults) as readonly TroubleName[];
/** The values of `kind` that a plan may use. */
export const primitiveKinds = [...new Set(names.map((name) => name.split('.')[0] ?? name))];

/**
 * The table key of a primitive fault: the first of its kind whose distinguishing field it has, or else the first of its
 * kind.
 */
export function primitiveFaultName(primitive: { readonly kind: string }): TroubleName {
  const own = names.filter((name) => name.split('.')[0] === primitive.kind);
  const [first] = own;
  if (first === undefined) throw new RangeError(`no trouble is called ${primitive.kind}`);
  return own.find((name) => (name.split('.')[1] ?? '') in primitive) ?? first;
}

export type SiteRecord = Troubles['hold.site'] & Pick<FaultRecord, 'atMs' | 'untilMs'>;

export const isSiteHold = (primitive: Trouble): boolean => primitive.kind === 'hold' && 'site' in primitive;

/** Whether it is a fault of a disk, or damage to its files. */
export const harmsDisk = (primitive: Trouble): primitive is Trouble & { readonly node: NodeId } =>
  primitive.kind === 'disk' || primitive.kind === 'damage' || 'fails' in primitive;

/** The same, except for a disk that was only slow, after which its node has to start as usual. */
export function breaksDisk(primitive: Trouble): primitive is Trouble & { readonly node: NodeId } {
  if (primitive.kind !== 'disk' || !('trouble' in primitive)) return harmsDisk(primitive);
  const { trouble: how } = primitive;
  return how.kind !== 'slow' && (how.kind !== 'stall' || how.mayExit === true);
}

/** In the order in which they begin. */
export const siteHoldsIn = (faults: readonly FaultRecord[]): readonly SiteRecord[] =>
  faults.filter(isSiteHold).sort((a, b) => a.atMs - b.atMs) as readonly SiteRecord[];

/** The table row for this primitive fault. */
export const rowOf = (primitive: Trouble): Row<Trouble> =>
  primitiveFaults[primitiveFaultName(primitive)] as unknown as Row<Trouble>;

export const formatPrimitiveFault = (primitive: Trouble, nodes: readonly string[]): string =>
  rowOf(primitive).describe(primitive, nodes);
