/** The time axis that all charts of a report share, so that they line up. */

import { html, type Html } from './html.ts';

/** Every chart is drawn twice, and the page shows the one that fits the screen. */
export const widths = { wide: 1040, narrow: 400 } as const;
export type Width = keyof typeof widths;

export const margin = { left: 74, right: 12 } as const;

/** Rounds a coordinate to a tenth of a pixel. */
export const px = (n: number): string => String(Math.round(n * 10) / 10);

export interface TimeAxis {
  readonly width: number;
  readonly endNs: number;
  readonly x: (ns: number) => number;
}

/**
 * Maps the time from the start of the test to `endNs` onto the width between the margins. `left` leaves room for long
 * names.
 */
export function timeAxis(width: Width, endNs: number, left: number = margin.left): TimeAxis {
  const total = widths[width];
  const plot = total - left - margin.right;
  const end = Math.max(endNs, 1);
  return { width: total, endNs: end, x: (ns) => left + (Math.min(Math.max(ns, 0), end) / end) * plot };
}

const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600];

/** At most `most` round tick times, in ns. */
export function ticks(endNs: number, most: number): readonly number[] {
  const scale = endNs >= 4e9 ? 1 : 10 ** Math.floor(Math.log10(Math.max(endNs, 1) / 4e9));
  const step = (steps.find((s) => endNs / 1e9 / (s * scale) <= most) ?? endNs / 1e9 / most) * scale * 1e9;
  return Array.from({ length: Math.floor(endNs / step) + 1 }, (_, i) => i * step);
}

const axisTicks = (axis: TimeAxis): readonly number[] => ticks(axis.endNs, axis.width > 600 ? 12 : 5);

/** Formats a time as an axis label. */
export function tickLabel(ns: number): string {
  return `${String(Number((ns / 1e9).toPrecision(6)))} s`;
}

/** Tick marks and their labels below a chart whose plot ends at `y`. */
export function axisMarks(axis: TimeAxis, y: number): Html {
  return html`<g class="axis">
    ${axisTicks(axis).map((ns) => {
      const x = axis.x(ns).toFixed(1);
      return html`<path d="M${x} ${y}v5" /><text x="${x}" y="${y + 17}" text-anchor="middle">${tickLabel(ns)}</text>`;
    })}
  </g>`;
}

export interface Interval {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface Span<Part> {
  readonly left: number;
  right: number;
  readonly parts: [Part, ...Part[]];
}

const spanWidthMin = 1.5;

/** Places intervals on an axis, from left to right, and joins those that would overlap there. */
export function spansOf<Part extends Interval>(parts: readonly Part[], x: TimeAxis['x']): readonly Span<Part>[] {
  const spans: Span<Part>[] = [];
  for (const part of parts.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const left = x(part.fromNs);
    const right = Math.max(x(part.toNs), left + spanWidthMin);
    const last = spans.at(-1);
    if (last !== undefined && left < last.right) {
      last.right = Math.max(last.right, right);
      last.parts.push(part);
    } else spans.push({ left, right, parts: [part] });
  }
  return spans;
}

const periodsMax = 500;
const cellWidth = 3;

/** Of more than `periodsMax` periods, keeps the wide ones, and one narrow period every few pixels. */
export function thinned<Period extends Interval>(periods: readonly Period[], x: TimeAxis['x']): readonly Period[] {
  if (periods.length <= periodsMax) return periods;
  let lastCell: number | undefined;
  return periods.filter((period) => {
    const cell = Math.floor(x(period.fromNs) / cellWidth);
    const isFirst = lastCell !== cell;
    lastCell = cell;
    return isFirst || x(period.toNs) - x(period.fromNs) >= 1;
  });
}

/** Shading that covers more of a chart marks nothing. */
const shadedShareMax = 2 / 3;

/** Whether the times with faults are worth shading. If not, only their lanes show them. */
export function isShaded(faults: readonly Interval[], endNs: number): boolean {
  const { x } = timeAxis('wide', endNs);
  const covered = spansOf(faults, x).reduce((sum, { left, right }) => sum + right - left, 0);
  return covered > 0 && covered <= shadedShareMax * (x(endNs) - x(0));
}

/** A line at each of these times, through a chart that ends at `bottom`. */
export const violationLines = (marks: readonly number[], x: TimeAxis['x'], bottom: number): readonly Html[] =>
  marks.map((ns) => html`<path class="failure" d="M${x(ns).toFixed(1)} 0V${bottom}" />`);

/** Shades the times with any fault, behind a chart that ends at `bottom`. Overlapping colours could not be told apart. */
export const faultShades = (faults: readonly Interval[], x: TimeAxis['x'], bottom: number): readonly Html[] =>
  spansOf(faults, x).map(
    ({ left, right }) =>
      html`<rect class="fault" x="${left.toFixed(1)}" y="0" width="${(right - left).toFixed(1)}" height="${bottom}" />`,
  );

/** The same drawing for wide and for narrow screens; style.ts shows one of them. */
export function bothWidths(draw: (width: Width) => Html): Html {
  return html`<div class="wide">${draw('wide')}</div>
    <div class="narrow">${draw('narrow')}</div>`;
}
