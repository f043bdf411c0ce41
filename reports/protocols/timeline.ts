/** Draws the role and term of each node over time, and when it was down or paused. */

import { termProbes, type PolledRole } from '../../src/core/roles.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import {
  axisMarks,
  margin,
  thinned,
  timeAxis,
  type TimeAxis,
  type Width,
  axisTicks,
  violationLines,
} from '../html/axis.ts';
import type { FaultInterval, ColouredFault } from '../run/fault-intervals.ts';
import { html, type Html } from '../html/html.ts';
import { band, bandHeight, type StandingPeriod } from './members.ts';
import { moment, shorten } from '../format/values.ts';
import { characterWidth, drawFaultLanes, faultLanes } from '../run/fault-lanes.ts';
import { versionBand, versionBandHeight, type NodeVersions } from './versions.ts';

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
  /** For a server: the periods in which polls agreed on its role. Its `stretches` last until a poll showed a change. */
  readonly polled?: readonly RolePeriod[];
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

/** How long before a change of role the previous poll may have returned: the usual interval, and a poll's timeout. */
const pollGapNs = 1.2e9;

/** Adds what polls have confirmed to the timeline of a server. Runs up to release 0.6 have only the changes. */
export function withPolls(story: NodeStory, polls: readonly PolledRole[] | null): NodeStory {
  const polled =
    polls
      ?.filter(({ node }) => node === story.node)
      .map(({ role, term, fromMs, toMs }) => ({ role, term, up: true, fromNs: fromMs * 1e6, toNs: toMs * 1e6 })) ??
    story.stretches
      .filter((stretch) => stretch.role !== null && !isHalfReported(stretch))
      .map((stretch) => ({ ...stretch, toNs: Math.max(stretch.fromNs, stretch.toNs - pollGapNs) }));
  return { ...story, polled };
}

/** Role and term are separate records, which real nodes report a moment apart. */
export const isHalfReported = ({ fromNs, toNs }: RolePeriod): boolean => toNs - fromNs <= 1e6;

/** The nodes of one role differ only in their number, and each role has its own leader and terms. */
export const groupOf = (node: string): string => node.replace(/\d+$/, '');

/** `leader of term 3`. `termName` is the system's word for a term. */
export const describeRole = ({ role, term }: Pick<RolePeriod, 'role' | 'term'>, termName: string): string =>
  `${role ?? ''}${term === null ? '' : ` of ${termName} ${term}`}`;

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

const isSame = (a: RolePeriod, b: RolePeriod): boolean =>
  roleClass(a) === roleClass(b) && a.role === b.role && a.term === b.term;

/** Merges periods too narrow to see into the previous one. A leader's period and a downtime are always drawn. */
function visible(stretches: readonly RolePeriod[], axis: TimeAxis): readonly RolePeriod[] {
  const shown: RolePeriod[] = [];
  for (const stretch of stretches) {
    const last = shown.at(-1);
    const seen =
      axis.x(stretch.toNs) - axis.x(stretch.fromNs) >= 0.6 || ['leader', 'down'].includes(roleClass(stretch));
    if (last !== undefined && (!seen || isSame(last, stretch)))
      shown[shown.length - 1] = { ...last, toNs: stretch.toNs };
    else shown.push(stretch);
  }
  return shown;
}

const nameMax = 21;
const rowHeight = 24;
const barHeight = 20;
/** The space above and below the membership band under a node's bar. */
const bandGap = 2;

const labelOf = (stretch: RolePeriod, withRole: boolean): string => {
  if (!stretch.up) return 'down';
  const term = stretch.term === null ? '' : String(stretch.term);
  return withRole ? [stretch.role ?? '', term].filter((part) => part !== '').join(' ') : term;
};

/** The first of the texts that fits between two of the `edges`, which are the ends of a bar and the lines across it. */
function placeLabel(texts: readonly string[], edges: readonly number[]) {
  for (const text of texts.filter((one) => one !== '')) {
    const left = edges.find((x, i) => x + text.length * 6.4 + 8 <= (edges[i + 1] ?? x));
    if (left !== undefined) return { text, x: left + 5 };
  }
  return undefined;
}

function bar(stretch: RolePeriod, axis: TimeAxis, y: number, term: string, lines: readonly number[]): Html {
  const [from, to] = [axis.x(stretch.fromNs), axis.x(stretch.toNs)];
  const width = to - from;
  const kind = roleClass(stretch);
  const long = labelOf(stretch, kind !== 'follower');
  const label = placeLabel([long, labelOf(stretch, false)], [from, ...lines.filter((x) => x > from && x < to), to]);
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
    />${label !== undefined && html`<text x="${label.x.toFixed(1)}" y="${y + 14}">${label.text}</text>`}</g
  >`;
}

function row(story: NodeStory, axis: TimeAxis, y: number, term: string, lines: readonly number[]): Html {
  return html`<text class="name" x="${axis.x(0) - 4}" y="${y + 14}" text-anchor="end"
      >${shorten(story.node, nameMax)}</text
    >
    ${thinned(visible(story.stretches, axis), axis.x, roleClass).map((stretch) => bar(stretch, axis, y, term, lines))}
    ${thinned(story.paused, axis.x).map(({ fromNs, toNs }) => {
      const [from, to] = [axis.x(fromNs), axis.x(toNs)];
      const hasRoom = to - from > 46 && lines.every((x) => Math.abs(x - (from + to) / 2) > 23);
      return html`<g class="paused"
        ><title>paused, ${moment(fromNs)} to ${moment(toNs)}</title
        ><rect
          x="${from.toFixed(1)}"
          y="${y + barHeight - 3}"
          width="${Math.max(1, to - from).toFixed(1)}"
          height="5"
        />${hasRoom && html`<text x="${((from + to) / 2).toFixed(1)}" y="${y + 14}" text-anchor="middle">paused</text>`}</g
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

/** What is drawn below the bar of each node. */
interface Bands {
  readonly standings?: readonly (readonly StandingPeriod[])[] | null;
  readonly versions?: NodeVersions;
}

/**
 * Draws the timelines as SVG, above the faults. `marks` are the times of violations in ascending order, drawn as vertical lines.
 */
export function timeline(
  stories: readonly NodeStory[],
  faults: readonly ColouredFault[],
  marks: readonly number[],
  endNs: number,
  width: Width,
  term = 'term',
  { standings = null, versions = new Map() }: Bands = {},
): Html {
  const lanes = faultLanes(faults);
  const nameLengths = [...lanes.keys(), ...stories.map(({ node }) => node)].map(({ length }) => length);
  const longest = Math.min(
    nameMax,
    nameLengths.reduce((a, b) => Math.max(a, b), 0),
  );
  const axis = timeAxis(width, endNs, Math.max(margin.left, longest * characterWidth + 8));
  const top = 8;
  const ofStandings = standings === null ? 0 : bandGap + bandHeight;
  const height = rowHeight + ofStandings + (versions.size > 0 ? 2 * bandGap + versionBandHeight : 0);
  const { drawing, bottom } = drawFaultLanes(lanes, axis, top + stories.length * height);
  const grid = axisTicks(axis).map((ns) => `M${axis.x(ns).toFixed(1)} 0V${bottom}`);
  return html`<svg
    viewBox="0 0 ${axis.width} ${bottom + 26}"
    role="img"
    aria-label="Role and term of each node, and the faults, over time"
  >
    <g class="axis"><path d="${grid.join('')}" /></g>
    ${drawing} ${stories.map((story, i) => row(story, axis, top + i * height, term, marks.map(axis.x)))}
    ${stories.map(({ node }, i) => versionBand(versions.get(node) ?? [], axis, top + i * height + barHeight + bandGap + ofStandings))}
    ${standings?.map((periods, i) =>
      band(
        thinned(periods, axis.x, ({ standing }) => standing),
        axis,
        top + i * height + barHeight + bandGap,
      ),
    )}
    ${violationLines(marks, axis.x, bottom)} ${axisMarks(axis, bottom)}
  </svg>`;
}

/** Whether there is anything to draw: a role, a crash, or a node that was down. */
export function hasRoles(stories: readonly NodeStory[]): boolean {
  return stories.some(
    ({ stretches, crashes }) => crashes.length > 0 || stretches.some(({ role, up }) => role !== null || !up),
  );
}
