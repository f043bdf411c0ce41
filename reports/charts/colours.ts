/** The colours of charts. A stored specification needs real colours, which a page replaces with those of its theme. */

/** By the names of the page's CSS variables. */
export const chartColours = {
  ok: '#2b6cb0',
  fail: '#c01a9c',
  info: '#a35600',
  p95: '#6aa0d8',
  p99: '#d08a3c',
  valid: '#1d7a43',
  invalid: '#b3261e',
  unknown: '#8a5a00',
  muted: '#5d6168',
  rule: '#dedcd5',
} as const;

/** For series without a meaning of their own, such as nodes. They suit both themes and colour-blind readers (Okabe and Ito). */
const seriesColours = ['#0072b2', '#e69f00', '#009e73', '#cc79a7', '#56b4e9', '#d55e00', '#8a8f98'] as const;

export const seriesColour = (index: number): string => seriesColours[index % seriesColours.length] as string;

export const chartStyle = Object.entries(chartColours)
  .flatMap(([name, colour]) =>
    ['fill', 'stroke'].map((paint) => `.chart [${paint}="${colour}"] { ${paint}: var(--${name}); }`),
  )
  .join(' ');
