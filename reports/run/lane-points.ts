/** Draws a linearization over the lanes of a timeline: a point in each bar, and the model's states below the lanes. */

import type { Operation } from '../../src/history/operation.ts';
import { shortenMiddle } from '../format/values.ts';
import { html, type Html } from '../html/html.ts';
import type { Call } from './operations.ts';

/** The moment at which an operation takes effect. */
export interface LanePoint {
  readonly call: Call;
  /** Its number in the order, from 1. */
  readonly step: number;
  /** The state after it, which is written out only if it `isNew`. */
  readonly state: string;
  readonly isNew: boolean;
}

export interface PlacedPoint extends LanePoint {
  readonly x: number;
  readonly y: number;
}

const stateMax = 80;
const characterWidth = 6.7;
const rowHeight = 22;
const padding = 6;

const labelOf = ({ state }: LanePoint): string => shortenMiddle(state, stateMax);
const widthOf = (point: LanePoint): number => Math.ceil(labelOf(point).length * characterWidth) + 2 * padding;

/** The width that the longest state needs. */
export const statesWidth = (points: readonly LanePoint[]): number => Math.max(0, ...points.map(widthOf)) + 2;

export interface PointLayers {
  /** What goes behind the bars, and what in front of them. */
  readonly back: Html;
  readonly front: Html;
  /** The height of the states, in pixels. */
  readonly height: number;
}

/** The states begin at `top`. Each takes the first row that has room, and stays within `width`. */
export function pointLayers(points: readonly PlacedPoint[], top: number, width: number): PointLayers {
  const rowEnds: number[] = [];
  const guides: string[] = [];
  const stateOf = (point: PlacedPoint): Html => {
    const left = Math.min(point.x - padding, width - widthOf(point) - 1);
    const free = rowEnds.findIndex((end) => end + padding <= left);
    const row = free < 0 ? rowEnds.length : free;
    rowEnds[row] = left + widthOf(point);
    const y = top + row * rowHeight;
    guides.push(`M${point.x} ${point.y}V${y}`);
    // prettier-ignore
    return html`<rect x="${left}" y="${y}" width="${widthOf(point)}" height="18" rx="4" /><text class="state" x="${left + padding}" y="${y + 13}">${labelOf(point)}</text>`;
  };
  const marks = points.map((point) => {
    const { x, y, step, state, isNew } = point;
    // prettier-ignore
    return html`<g class="${isNew ? 'point changes' : 'point'}"><title>After step ${step}: ${state}</title><circle cx="${x}" cy="${y}" r="4.5" /><text class="ordinal" x="${x - 4}" y="${y + 12}">${step}</text>${isNew && stateOf(point)}</g>`;
  });
  const line = points.map(({ x, y }) => `${x},${y}`).join(' ');
  return {
    back: html`<path class="state-guides" d="${guides.join('')}" /><polyline class="point-order" points="${line}" />`,
    front: html`${marks}`,
    height: rowEnds.length * rowHeight,
  };
}

/** An invocation, or the completion of the call `begun`. */
export interface LaneEvent {
  readonly operation: Operation;
  readonly begun: Call | null;
}

/**
 * Merges the points into the events, each as early as it can go. The history lists events with equal times in an
 * arbitrary order, so a completion waits for its point, and the later events of that process wait with it.
 */
export function withPoints(
  events: readonly LaneEvent[],
  points: readonly LanePoint[],
): readonly (LaneEvent | LanePoint)[] {
  const merged: (LaneEvent | LanePoint)[] = [];
  const unplaced = new Set(points.map(({ call }) => call));
  const seen = new Set<Operation>();
  const rest = [...events];
  let next = 0;
  while (rest.length > 0) {
    const waiting = new Set<Operation['process']>();
    const ready = rest.findIndex(({ operation: { process }, begun }) => {
      if (begun !== null && unplaced.has(begun)) waiting.add(process);
      return !waiting.has(process);
    });
    const event = rest.splice(Math.max(0, ready), 1)[0] as LaneEvent;
    merged.push(event);
    seen.add(event.operation);
    for (let point = points[next]; point !== undefined && seen.has(point.call.invocation); point = points[++next]) {
      merged.push(point);
      unplaced.delete(point.call);
    }
  }
  return merged;
}

/** Beyond this many lanes, processes share them. */
const lanesMax = 12;

/**
 * Assigns the calls of each process to lanes in which no bars overlap. A process that goes on after a timeout may need
 * a second lane. If there are many processes, as when each timeout starts a new one, they take over free lanes.
 */
export function packLanes(
  processes: readonly (readonly Call[])[],
  extentOf: (call: Call) => readonly [from: number, to: number],
): readonly (readonly Call[])[] {
  const startOf = (calls: readonly Call[]): number => extentOf(calls[0] as Call)[0];
  const pack = (groups: readonly (readonly Call[])[]): readonly (readonly Call[])[] => {
    const lanes: Call[][] = [];
    for (const calls of groups.toSorted((a, b) => startOf(a) - startOf(b))) {
      const free = lanes.find((lane) => extentOf(lane.at(-1) as Call)[1] < startOf(calls));
      if (free === undefined) lanes.push([...calls]);
      else free.push(...calls);
    }
    return lanes;
  };
  const own = processes.flatMap((calls) => pack(calls.map((call) => [call])));
  if (own.length <= lanesMax) return own;
  const shared = pack(own);
  // A lane for each process is easier to read, unless sharing saves many.
  return 1.5 * shared.length < own.length ? shared : own;
}
