/** Draws latency, latency quantiles and throughput over time as static SVG. */

import type { Measured } from '../../checkers/data/data-checker.ts';
import { widths, type Width } from '../html/axis.ts';
import { html, type Html } from '../html/html.ts';
import { latencyNs, callOutcomeOf, sample, type Call, type Slice } from './operations.ts';
import { latencyAxis, linearAxis, linePath, plot, pointsPath } from './plot.ts';
import type { ChartOptions, Sample, ValueAxis } from './plot.ts';

/** The most points in a chart; more are sampled. */
export const pointsMax = 10_000;

const heights = { points: 230, lines: 170 } as const;
/** On the latency axis, which spans about four decades. */
const pixelsOfDecade = 50;
/** The line caps of an empty path appear as a dot or a square. */
const pointShapes = { ok: 'Z', fail: 'Z', info: 'm0-2.7l3,5.4h-6Z' } as const;

const milliseconds = (ns: number): number => Math.max(ns / 1e6, 0.001);
const valuesOf = (samples: readonly Sample[]): readonly number[] => samples.map(({ value }) => value);

/** One point for each completed operation: when it was invoked, and how long it took. */
export function latencyPoints(all: readonly Call[], options: ChartOptions, width: Width): Html {
  const shown = sample(all, pointsMax).map((call) => ({
    outcome: callOutcomeOf(call),
    ns: call.invocation.time,
    value: milliseconds(latencyNs(call) ?? 0),
  }));
  const pixelOf = ({ ns, value }: Sample): string =>
    `${Math.round((ns * widths[width]) / Math.max(options.endNs, 1))} ${Math.round(Math.log10(value) * pixelsOfDecade)}`;
  const onePerPixel = (outcome: string): readonly Sample[] => [
    ...new Map(shown.filter((point) => point.outcome === outcome).map((point) => [pixelOf(point), point])).values(),
  ];
  const label = 'Latency of each operation over time';
  return plot(
    { ...options, label, width, height: heights.points, values: latencyAxis(valuesOf(shown)) },
    (place) =>
      html`${Object.entries(pointShapes).map(
        ([outcome, shape]) =>
          html`<path class="${outcome}-points" d="${pointsPath(onePerPixel(outcome), place, shape)}" />`,
      )}`,
  );
}

interface Lines extends ChartOptions {
  readonly label: string;
  readonly width: Width;
  readonly axisFor: (values: readonly number[]) => ValueAxis;
}

/** `series` has the lines by their names in the style sheet. The last is drawn on top. */
function lines(series: Readonly<Record<string, readonly Sample[]>>, chart: Lines): Html {
  const values = chart.axisFor(valuesOf(Object.values(series).flat()));
  return plot(
    { ...chart, height: heights.lines, values },
    (place) =>
      html`${Object.entries(series).map(
        ([name, samples]) => html`<path class="series ${name}-line" d="${linePath(samples, place)}" />`,
      )}`,
  );
}

const middle = ({ fromNs, toNs }: Slice, endNs: number): number => (fromNs + Math.min(toNs, endNs)) / 2;

/** Latency per time slice: median, 95th and 99th percentile, and maximum. */
export function latencyQuantiles(all: readonly Slice[], options: ChartOptions, width: Width): Html {
  const quantile = (name: 'p50' | 'p95' | 'p99' | 'max'): readonly Sample[] =>
    all.map((slice) => ({ ns: middle(slice, options.endNs), value: milliseconds(slice[name]) }));
  return lines(
    { max: quantile('max'), p99: quantile('p99'), p95: quantile('p95'), ok: quantile('p50') },
    { ...options, width, label: 'Latency quantiles over time', axisFor: latencyAxis },
  );
}

/** Completions per second in each time slice, by outcome. */
export function throughput(all: readonly Slice[], options: ChartOptions, width: Width): Html {
  const rates = (outcome: 'ok' | 'fail' | 'info'): readonly Sample[] =>
    all.map((slice) => {
      const lengthS = (Math.min(slice.toNs, options.endNs) - slice.fromNs) / 1e9;
      return { ns: middle(slice, options.endNs), value: lengthS > 0 ? slice.counts[outcome] / lengthS : Number.NaN };
    });
  return lines(
    { fail: rates('fail'), info: rates('info'), ok: rates('ok') },
    { ...options, width, label: 'Operations per second over time', axisFor: linearAxis },
  );
}

/** Whether this is a valid measurement. The run is untrusted input, so a list may contain anything. */
export const isMeasured = (one: unknown): one is Measured =>
  typeof one === 'object' &&
  one !== null &&
  'time' in one &&
  'value' in one &&
  Number.isFinite(one.time) &&
  Number.isFinite(one.value);

/** What a checker measured, as steps: each value holds until the next one. */
export function measuredOverTime(all: readonly Measured[], options: ChartOptions, width: Width): Html {
  const sorted = all.toSorted((a, b) => a.time - b.time);
  const steps = sorted.flatMap(({ time, value }, i) => {
    const next = sorted[i + 1];
    return (next === undefined ? [time] : [time, next.time]).map((ns) => ({ ns, value }));
  });
  const label = 'What a checker measured over time';
  return lines({ measured: steps }, { ...options, width, label, axisFor: linearAxis });
}
