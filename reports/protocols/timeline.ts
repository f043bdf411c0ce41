/** Draws the role and term of each node over time, and when it was down or paused. */

import { termProbes } from '../../src/core/roles.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { axisMarks, faultShades, margin, timeAxis, type TimeAxis, type Width } from '../html/axis.ts';
import type { FaultInterval } from '../run/fault-intervals.ts';
import { html, type Html } from '../html/html.ts';
import { band, bandHeight, type StandingPeriod } from './members.ts';
import { answeringNode, type Call } from '../run/operations.ts';
import { moment, shorten } from '../format/values.ts';

/** A period in which a node's role and term did not change. */
export interface RolePeriod {
  readonly fromNs: number;
  readonly toNs: number;
  /** As the node reported; null while it is down or has not reported yet. */
  readonly role: string | null;
  readonly term: number | null;
  readonly up: boolean;
}

export interface NodeStory {
  readonly node: string;
  readonly stretches: readonly RolePeriod[];
  /** When the node crashed on its own, by an exception rather than an injected fault. */
  readonly crashes: readonly { readonly atNs: number; readonly message: string }[];
  readonly paused: readonly FaultInterval[];
}

function storyOf(node: string, records: readonly TraceRecord[], endNs: number): Omit<NodeStory, 'paused'> {
  const stretches: RolePeriod[] = [];
  const crashes: { atNs: number; message: string }[] = [];
  let now: RolePeriod = { fromNs: 0, toNs: endNs, role: null, term: null, up: true };
  const become = (atNs: number, next: Partial<RolePeriod>): void => {
    const at = Math.min(Math.max(0, atNs), endNs);
    if (at > now.fromNs) stretches.push({ ...now, toNs: at });
    now = { ...now, ...next, fromNs: at };
  };
  for (const { time, kind, name, detail } of records) {
    if (kind === 'exit' || kind === 'crash') become(time, { up: false, role: null });
    if (kind === 'crash') crashes.push({ atNs: time, message: name });
    // A node may report a probe before its host reports that it has started.
    if (kind === 'start' && !now.up) become(time, { up: true, role: null, term: null });
    if (kind === 'probe' && name === 'role' && typeof detail === 'string') become(time, { up: true, role: detail });
    if (kind === 'probe' && termProbes.has(name) && typeof detail === 'number')
      become(time, { up: true, term: detail });
  }
  become(endNs, {});
  return { node, stretches, crashes };
}

/** One timeline per node, in the order of `nodes`. */
export function nodeStories(
  nodes: readonly string[],
  trace: readonly TraceRecord[],
  faults: readonly FaultInterval[],
  endNs: number,
): readonly NodeStory[] {
  const byNode = Map.groupBy(trace, (record) => record.node);
  return nodes.map((node) => {
    const records = (byNode.get(node) ?? []).toSorted((a, b) => a.time - b.time);
    const paused = faults.filter((fault) => fault.paused.includes(node));
    return { ...storyOf(node, records, endNs), paused };
  });
}

const roleClasses: Readonly<Record<string, string>> = {
  leader: 'leader',
  primary: 'leader',
  candidate: 'candidate',
  'view-change': 'candidate',
  'changing view': 'candidate',
  discovery: 'candidate',
  recovering: 'recovering',
  traitor: 'traitor',
  follower: 'follower',
  backup: 'follower',
  broadcast: 'follower',
};

/** The CSS class that colours a role, independent of the system's name for it. */
export const roleClass = ({ up, role }: Pick<RolePeriod, 'up' | 'role'>): string =>
  up ? (roleClasses[role ?? ''] ?? 'other') : 'down';

const roleOrder = ['leader', 'candidate', 'follower', 'recovering', 'traitor', 'other', 'down'] as const;

/** Legend entries for the colours in use, with the system's own role names. Nodes without roles are up or down. */
export function roleKey(
  periods: readonly Pick<RolePeriod, 'up' | 'role'>[],
): readonly (readonly [kind: string, label: string])[] {
  const unnamed = periods.some(({ role }) => role !== null) ? [] : 'up';
  return roleOrder.flatMap((kind) => {
    const names = periods.flatMap((period) => {
      if (roleClass(period) !== kind) return [];
      return period.up ? (period.role?.replaceAll('-', ' ') ?? unnamed) : 'down';
    });
    return names.length === 0 ? [] : [[kind, [...new Set(names)].join(', ')] as const];
  });
}

const isLeader = (stretch: RolePeriod): boolean => roleClass(stretch) === 'leader';
const ofTerm = ({ term: its }: RolePeriod, term: string): string => (its === null ? '' : ` of ${term} ${String(its)}`);

/** The nodes of one role differ only in their number, and each role counts its own terms. */
const arePeers = (a: string, b: string): boolean => a.replace(/\d+$/, '') === b.replace(/\d+$/, '');
/** A server's role is polled, so it may have changed this long before it was reported. */
const pollLagNs = 300e6;

/**
 * Describes the node that responded, its role at the time, and any leader of a later term: `n4, leader of term 15,
 * while n3 led term 16`. Null without a response. `term` is the system's word for a term.
 */
export function answeredBy(call: Call, stories: readonly NodeStory[], term = 'term'): string | null {
  const node = answeringNode(call);
  const { invocation, completion } = call;
  if (node === null || completion === null) return null;
  const periods = stories.find((story) => story.node === node)?.stretches ?? [];
  // The node responded between invocation and completion, and may have lost its role before the response arrived.
  const then = periods.filter(
    ({ role, fromNs, toNs }) => role !== null && fromNs <= completion.time && toNs >= invocation.time,
  );
  const own = then.findLast(isLeader) ?? then.at(-1);
  if (own === undefined) return node;
  const atNs = Math.min(completion.time, own.toNs);
  const [newest] = stories
    .filter((story) => arePeers(story.node, node))
    .flatMap((story) => story.stretches.map((stretch) => ({ ...stretch, node: story.node })))
    .filter((stretch) => stretch.node !== node && isLeader(stretch) && stretch.fromNs <= atNs && stretch.toNs >= atNs)
    .filter((stretch) => (stretch.term ?? 0) > (own.term ?? 0) || !isLeader(own))
    .sort((a, b) => (b.term ?? 0) - (a.term ?? 0));
  const others =
    newest === undefined
      ? ''
      : `, while ${newest.node} led${newest.term === null ? '' : ` ${term} ${String(newest.term)}`}`;
  const next = periods.find((period) => isLeader(period) && period.fromNs > completion.time);
  const lagNs = (next?.fromNs ?? Infinity) - completion.time;
  const promotion =
    isLeader(own) || lagNs > pollLagNs ? '' : `; ${node} reported that it leads ${Math.ceil(lagNs / 1e6)} ms later`;
  return `${node}, ${own.role ?? ''}${ofTerm(own, term)}${others}${promotion}`;
}

const isSame = (a: RolePeriod, b: RolePeriod): boolean =>
  roleClass(a) === roleClass(b) && a.role === b.role && a.term === b.term;

/** Merges periods too narrow to see into the previous one. A leader's period is always drawn. */
function visible(stretches: readonly RolePeriod[], axis: TimeAxis): readonly RolePeriod[] {
  const shown: RolePeriod[] = [];
  for (const stretch of stretches) {
    const last = shown.at(-1);
    const seen = axis.x(stretch.toNs) - axis.x(stretch.fromNs) >= 0.6 || roleClass(stretch) === 'leader';
    if (last !== undefined && (!seen || isSame(last, stretch)))
      shown[shown.length - 1] = { ...last, toNs: stretch.toNs };
    else shown.push(stretch);
  }
  return shown;
}

const rowHeight = 30;
const barHeight = 20;
/** The space above and below the membership band under a node's bar. */
const bandGap = 2;

const labelOf = (stretch: RolePeriod, withRole: boolean): string => {
  if (!stretch.up) return 'down';
  const term = stretch.term === null ? '' : String(stretch.term);
  return withRole ? [stretch.role ?? '', term].filter((part) => part !== '').join(' ') : term;
};

function bar(stretch: RolePeriod, axis: TimeAxis, y: number, term: string): Html {
  const [from, to] = [axis.x(stretch.fromNs), axis.x(stretch.toNs)];
  const width = to - from;
  const fits = (text: string): boolean => text !== '' && text.length * 6.4 + 8 <= width;
  const kind = roleClass(stretch);
  const long = labelOf(stretch, kind !== 'follower');
  const label = [long, labelOf(stretch, false)].find(fits);
  const state = stretch.up
    ? `${stretch.role ?? 'no role known'}, ${term} ${String(stretch.term ?? 'unknown')}`
    : 'down';
  return html`<g class="role ${kind}"
    ><title>${state}, ${moment(stretch.fromNs)} to ${moment(stretch.toNs)}</title
    ><rect
      x="${from.toFixed(1)}"
      y="${y}"
      width="${Math.max(width, kind === 'leader' ? 1.5 : 0.6).toFixed(1)}"
      height="${barHeight}"
    />${label !== undefined && html`<text x="${(from + 5).toFixed(1)}" y="${y + 14}">${label}</text>`}</g
  >`;
}

function row(story: NodeStory, axis: TimeAxis, y: number, term: string): Html {
  return html`<text class="name" x="${margin.left - 8}" y="${y + 14}" text-anchor="end">${shorten(story.node, 7)}</text>
    ${visible(story.stretches, axis).map((stretch) => bar(stretch, axis, y, term))}
    ${story.paused.map(({ fromNs, toNs }) => {
      const [from, to] = [axis.x(fromNs), axis.x(toNs)];
      return html`<g class="paused"
        ><title>paused, ${moment(fromNs)} to ${moment(toNs)}</title
        ><rect
          x="${from.toFixed(1)}"
          y="${y + barHeight - 3}"
          width="${Math.max(1, to - from).toFixed(1)}"
          height="5"
        />${to - from > 46 && html`<text x="${((from + to) / 2).toFixed(1)}" y="${y + 14}" text-anchor="middle">paused</text>`}</g
      >`;
    })}
    ${story.crashes.map(({ atNs, message }) => {
      const x = axis.x(atNs).toFixed(1);
      return html`<g class="crash"
        ><title>crashed at ${moment(atNs)}: ${message}</title><path d="M${x} ${y - 3}v${barHeight + 6}" /><text
          x="${x}"
          y="${y + 14}"
          text-anchor="middle"
          >✗</text
        ></g
      >`;
    })}`;
}

/**
 * Draws the timelines as SVG. `marks` are the times of violations, drawn as vertical lines. `standings` gives each
 * node's cluster membership.
 */
export function timeline(
  stories: readonly NodeStory[],
  faults: readonly (FaultInterval & { readonly colour: string })[],
  marks: readonly number[],
  endNs: number,
  width: Width,
  term = 'term',
  standings: readonly (readonly StandingPeriod[])[] = [],
): Html {
  const axis = timeAxis(width, endNs);
  const top = 8;
  const height = rowHeight + (standings.length > 0 ? bandGap + bandHeight : 0);
  const bottom = top + stories.length * height;
  return html`<svg
    viewBox="0 0 ${axis.width} ${bottom + 26}"
    role="img"
    aria-label="Role and term of each node over time"
  >
    ${faultShades(faults, axis.x, bottom)} ${stories.map((story, i) => row(story, axis, top + i * height, term))}
    ${standings.map((periods, i) => band(periods, axis, top + i * height + barHeight + bandGap))}
    ${marks.map((ns) => html`<path class="failure" d="M${axis.x(ns).toFixed(1)} 0V${bottom}" />`)}
    ${axisMarks(axis, bottom)}
  </svg>`;
}

/** Whether there is anything to draw: a role, a crash, or a node that was down. */
export function hasRoles(stories: readonly NodeStory[]): boolean {
  return stories.some(
    ({ stretches, crashes }) => crashes.length > 0 || stretches.some(({ role, up }) => role !== null || !up),
  );
}
