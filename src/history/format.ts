/** Formats numbers and durations for verdicts and reports. */

/** `1 operation`, `6,012 operations`. */
export function count(n: number, one: string, many = `${one}s`): string {
  return `${number(n)} ${n === 1 ? one : many}`;
}

/** ` (and 3 more)`, to follow the first of `all` items; empty if there is only one. */
export const andMore = (all: number, what = ''): string => (all === 1 ? '' : ` (and ${all - 1} more${what})`);

/** To follow the first of `all` violations. Without the noun, a count after a number reads like an amount. */
export const andMoreViolations = (all: number): string => andMore(all, all === 2 ? ' violation' : ' violations');

/** `6,012`. */
export function number(n: number): string {
  // Loading a locale takes longer than checking a small history.
  if (Number.isInteger(n) && Math.abs(n) < 1e15) return String(n).replaceAll(/\B(?=(?:\d{3})+$)/g, ',');
  return n.toLocaleString('en-US');
}

/** How long something took: `850 µs`, `3.4 ms`, `12 s`, `2 min 5 s`. */
export function duration(ns: number): string {
  if (ns < 1e6) return `${String(Math.round(ns / 1e3))} µs`;
  if (ns < 1e9) return `${significant(ns / 1e6)} ms`;
  if (ns < 100e9) return `${significant(ns / 1e9)} s`;
  const seconds = Math.round(ns / 1e9);
  return `${String(Math.floor(seconds / 60))} min ${String(seconds % 60)} s`;
}

const significant = (x: number): string => (x < 9.95 ? x.toFixed(1).replace(/\.0$/, '') : String(Math.round(x)));

/** `n1, n2 and n3`. */
export const listed = (names: readonly string[]): string => names.join(', ').replace(/, ([^,]*)$/, ' and $1');

/** Formats integers as ranges: `1 to 3, 7`. */
export function inRanges(numbers: readonly number[]): string {
  const spans: (readonly [from: number, to: number])[] = [];
  for (const one of numbers) {
    const last = spans.at(-1);
    if (last?.[1] === one - 1) spans[spans.length - 1] = [last[0], one];
    else spans.push([one, one]);
  }
  return spans.map(([from, to]) => (from === to ? String(from) : `${from} to ${to}`)).join(', ');
}
