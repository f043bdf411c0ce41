/** The frame of a chart over time, its value axis, and the paths that are drawn into it. */

import { axisMarks, faultShades, margin, timeAxis, type Width, type Interval, px } from '../html/axis.ts';
import { html, type Html } from '../html/html.ts';

export interface ChartOptions {
  readonly endNs: number;
  readonly shades: readonly Interval[];
  /** The times of violations, drawn as vertical lines. */
  readonly marks: readonly number[];
}

/** A value that is not finite leaves a gap in a line. */
export interface Sample {
  readonly ns: number;
  readonly value: number;
}

export interface ValueAxis {
  /** 0 at the bottom of the chart, and 1 at its top. */
  readonly share: (value: number) => number;
  readonly ticks: readonly (readonly [value: number, label: string])[];
}

function rangeOf(values: readonly number[]): readonly [low: number, high: number] | null {
  const finite = values.filter((value) => Number.isFinite(value));
  // A spread would overflow the stack.
  return finite.length === 0
    ? null
    : [finite.reduce((a, b) => Math.min(a, b)), finite.reduce((a, b) => Math.max(a, b))];
}

const rounded = (value: number): number => Number(value.toPrecision(12));

function latencyLabel(ms: number): string {
  if (ms >= 1000) return `${rounded(ms / 1000)} s`;
  return ms >= 1 ? `${ms} ms` : `${rounded(ms * 1000)} µs`;
}

/** A logarithmic axis of whole decades, for positive latencies in ms. */
export function latencyAxis(values: readonly number[]): ValueAxis {
  const [low, high] = rangeOf(values) ?? [1, 1];
  const first = Math.floor(Math.log10(low));
  const last = Math.max(Math.ceil(Math.log10(high)), first + 1);
  // Timeouts are often round numbers: leave room for points that would sit on the edge.
  const top = high > 0.7 * 10 ** last ? last + Math.log10(1.5) : last;
  const decades = Array.from({ length: last - first + 1 }, (_, i) => rounded(10 ** (first + i)));
  return {
    share: (ms) => (Math.log10(ms) - first) / (top - first),
    ticks: decades.map((ms) => [ms, latencyLabel(ms)]),
  };
}

const linearTicksMax = 5;

/** A linear axis with round ticks, which includes 0. */
export function linearAxis(values: readonly number[]): ValueAxis {
  const [low, high] = rangeOf([0, ...values]) ?? [0, 0];
  // Each is divided first, since their difference may overflow.
  const leastStep = high / linearTicksMax - low / linearTicksMax || 1;
  const unit = 10 ** Math.floor(Math.log10(leastStep));
  const step = unit * ([1, 2, 5].find((factor) => factor * unit >= leastStep) ?? 10) || 1;
  const first = Math.floor(low / step);
  const steps = Math.max(1, Math.ceil(high / step) - first);
  const ticks = Array.from({ length: steps + 1 }, (_, i) => rounded((first + i) * step));
  return {
    share: (value) => (value / step - first) / steps,
    ticks: ticks.map((value) => [value, value.toLocaleString('en-US', { maximumSignificantDigits: 6 })]),
  };
}

/** The position of a sample in its chart, as `x,y`. */
export type Place = (sample: Sample) => string;

interface Chart extends ChartOptions {
  /** For screen readers. */
  readonly label: string;
  readonly width: Width;
  readonly height: number;
  readonly values: ValueAxis;
}

const padding = { top: 8, bottom: 24 } as const;

export function plot(chart: Chart, draw: (place: Place) => Html): Html {
  const { label, height, values, shades, marks } = chart;
  const axis = timeAxis(chart.width, chart.endNs);
  const y = (value: number): number => height * (1 - values.share(value));
  const levels = values.ticks.map(
    ([value, text]) =>
      html`<path d="M${margin.left - 5} ${px(y(value))}H${axis.width - margin.right}" />
        <text x="${margin.left - 8}" y="${px(y(value) + 4)}" text-anchor="end">${text}</text>`,
  );
  const box = `0 ${-padding.top} ${axis.width} ${padding.top + height + padding.bottom}`;
  return html`<svg class="plot" viewBox="${box}" role="img" aria-label="${label}">
    <g class="axis">${levels}</g>
    ${axisMarks(axis, height)} ${faultShades(shades, axis.x, height)}
    ${marks.map((ns) => html`<path class="violation" d="M${px(axis.x(ns))} 0V${height}" />`)}
    ${draw(({ ns, value }) => `${px(axis.x(ns))},${px(y(value))}`)}
  </svg>`;
}

/** Joins the samples. One that has a gap on both sides is closed, so that round caps show it as a dot. */
export function linePath(samples: readonly Sample[], place: Place): string {
  const has = (index: number): boolean => Number.isFinite(samples[index]?.value);
  const segment = (sample: Sample, i: number): string =>
    has(i - 1) ? `L${place(sample)}` : `M${place(sample)}${has(i + 1) ? '' : 'Z'}`;
  return samples.map((sample, i) => (has(i) ? segment(sample, i) : '')).join('');
}

/** Repeats `shape`, a relative path, at each sample. An element for each would make a report twenty times as large. */
export const pointsPath = (samples: readonly Sample[], place: Place, shape: string): string =>
  samples.map((sample) => `M${place(sample)}${shape}`).join('');
