/** The frame of a chart over the time of a run: its axis, the periods with faults, and the violations. */

import type { TopLevelSpec } from 'vega-lite';
import { spansOf, ticks, timeAxis, type Interval, isShaded } from '../html/axis.ts';
import { chartColours } from './colours.ts';
import type { ChartSpec } from './page-charts.ts';

export interface TimeFrame {
  readonly endNs: number;
  readonly faults: readonly Interval[];
  /** The times of violations. */
  readonly marks: readonly number[];
}

export type Layer = Extract<TopLevelSpec, { layer: unknown }>['layer'][number];

export const inSeconds = (ns: number): number => Math.round(ns / 1e3) / 1e6;

/** Explains the shading and the lines, as far as a chart has them. */
export const describeFrame = ({ endNs, faults, marks }: TimeFrame): string =>
  [
    ...(isShaded(faults, endNs) ? ['Shaded: a fault is active.'] : []),
    ...(marks.length > 0 ? ['A dashed red line is a violation.'] : []),
  ].join(' ');

/** Each row of the layer's data has its time in the field `seconds`. */
export function overTime(
  description: string,
  { endNs, faults, marks }: TimeFrame,
  layer: Layer,
  height = 170,
): ChartSpec {
  const periods = spansOf(faults, timeAxis('wide', endNs).x).map(({ parts }) => ({
    seconds: inSeconds(parts[0].fromNs),
    until: inSeconds(parts.reduce((last, { toNs }) => Math.max(last, toNs), 0)),
  }));
  const shades: Layer = {
    name: 'faults',
    data: { values: periods },
    mark: { type: 'rect', color: chartColours.muted, opacity: 0.12 },
    encoding: { x2: { field: 'until' } },
  };
  const violations: Layer = {
    name: 'violations',
    data: { values: marks.map((ns) => ({ seconds: inSeconds(ns) })) },
    mark: { type: 'rule', color: chartColours.invalid, strokeWidth: 1.5, strokeDash: [4, 3] },
  };
  return {
    description,
    height,
    encoding: {
      x: {
        field: 'seconds',
        type: 'quantitative',
        scale: { domain: [0, Math.max(endNs, 1) / 1e9], nice: false, clamp: true },
        axis: { values: ticks(endNs, 12).map(inSeconds), labelExpr: "datum.value + ' s'", labelFlush: false },
      },
    },
    layer: [
      ...(isShaded(faults, endNs) ? [shades] : []),
      ...(marks.length > 0 ? [violations] : []),
      { name: 'values', ...layer },
    ],
  };
}
