/** The plot of lost writes, and the table of anomalies. */

import type { Loss, LossTimes } from '../../checkers/data/loss.ts';
import { duration, moment, number } from '../format/values.ts';
import { axisMarks, bothWidths, faultShades, margin, timeAxis, type Width } from '../html/axis.ts';
import { html, type Html } from '../html/html.ts';
import { overNumbers, wideTable } from '../html/wide-table.ts';
import type { Anomaly } from './lead.ts';
import { legend } from './tables.ts';
import { kindLanesChart } from './fault-lanes.ts';
import type { ColouredFault } from './fault-intervals.ts';

/** Leaves room above the bars, where the faults show. */
const top = 26;
const bottom = 130;
/** One lost write among thousands must still be seen. */
const lostHeightMin = 4;

function bars(
  { windowNs, acknowledged, missing, unread = [] }: LossTimes,
  faults: readonly ColouredFault[],
  endNs: number,
  width: Width,
): Html {
  const axis = timeAxis(width, endNs);
  const most = Math.max(1, ...acknowledged);
  const heightOf = (writes: number): number => (writes / most) * (bottom - top);
  const drawn = acknowledged.map((all, i) => {
    if (all === 0) return null;
    const lost = missing[i] ?? 0;
    const open = unread[i] ?? 0;
    const lostHeight = lost === 0 ? 0 : Math.max(lostHeightMin, heightOf(lost));
    const x = axis.x(i * windowNs);
    const wide = Math.max(1, axis.x((i + 1) * windowNs) - x - 0.5).toFixed(1);
    const bar = (kind: string, height: number): Html =>
      html`<rect
        class="${kind}"
        x="${x.toFixed(1)}"
        y="${(bottom - height).toFixed(1)}"
        width="${wide}"
        height="${height.toFixed(1)}"
      />`;
    const title = `from ${moment(i * windowNs, windowNs)}: ${number(lost)} of ${number(all)} lost${open === 0 ? '' : `, ${number(open)} without a final read`}`;
    return html`<g
      ><title>${title}</title
      >${bar('kept', heightOf(all))}${open > 0 && bar('unread', lostHeight + heightOf(open))}${lost > 0 && bar('missing', lostHeight)}</g
    >`;
  });
  const level = (writes: number, y: number): Html =>
    html`<path class="level" d="M${margin.left} ${y}H${axis.width - margin.right}" /><text
        x="${margin.left - 6}"
        y="${y + 4}"
        text-anchor="end"
        >${number(writes)}</text
      >`;
  return html`<svg viewBox="0 0 ${axis.width} ${bottom + 22}" role="img" aria-label="Lost writes over time">
    ${faultShades(faults, axis.x, bottom)}
    <g class="axis">${level(most, top)}${level(0, bottom)}</g>
    ${drawn}${axisMarks(axis, bottom)}
  </svg>`;
}

/** Null if the verdict has no times. */
export function lossPlot(
  { lost, unread = 0, when }: Loss,
  faults: readonly ColouredFault[],
  endNs: number,
): Html | null {
  if (when === undefined) return null;
  const excused = when.missing.reduce((a, b) => a + b, 0) - lost;
  return html`<figure class="chart loss">
    <p class="note">
      Acknowledged writes, in windows of
      ${duration(when.windowNs)}.${faults.length > 0 && ' Shaded: a fault is active.'}
      ${excused > 0 && `Operations without a response may have taken ${number(excused)} of the red ones.`}
    </p>
    ${legend([
      ['missing', 'lost'],
      ...(unread > 0 ? [['unread', 'no final read'] as const] : []),
      ['kept', 'not lost'],
    ])}
    ${bothWidths((width) => bars(when, faults, endNs, width))} ${kindLanesChart(faults, endNs)}
  </figure>`;
}

/** By the name without `-process` or `-realtime`. */
const meanings: ReadonlyMap<string, string> = new Map([
  ['G0', 'write cycle: only ww edges'],
  ['G1a', 'aborted read'],
  ['G1b', 'intermediate read'],
  ['G1c', 'circular information flow: only ww and wr edges'],
  ['G-single', 'a cycle with exactly one rw edge, as in read skew'],
  ['G-nonadjacent', 'a cycle with several rw edges, no two in a row, as in a long fork'],
  ['G2-item', 'a cycle with two rw edges in a row, as in write skew'],
  ['G2', 'a cycle with an rw edge from a predicate read'],
  ['lost-update', 'two transactions read the same version of a key, and both wrote it'],
  ['internal', 'a transaction contradicts its own earlier read or write'],
  ['incompatible-order', 'two reads disagree on the order of versions'],
  ['cyclic-versions', 'the versions of a key have no order'],
  ['duplicate-elements', 'an element was appended once and read twice'],
  ['garbage-read', 'a read of a value that nobody wrote'],
  ['dirty-update', 'a committed write on top of an aborted one'],
  ['future-read', 'a transaction read its own later write'],
]);

function meaningOf(name: string): string {
  const [, base = name, order] = /^(.*)-(process|realtime)$/.exec(name) ?? [];
  const meaning = meanings.get(base) ?? '';
  return order === undefined ? meaning : `${meaning}; it also needs a ${order} edge`;
}

/** Null without counted anomalies. */
export function anomaliesTable(anomalies: readonly Anomaly[]): Html | null {
  if (anomalies.every(({ count }) => count === null)) return null;
  const rows = anomalies.map(
    ({ name, count, isAllowed }) =>
      html`<tr>
        <td class="nowrap"><code>${name}</code></td>
        <td class="number">${count === null ? '–' : number(count)}</td>
        <td>${meaningOf(name)}${isAllowed && html` <small>(allowed at this level)</small>`}</td>
      </tr>`,
  );
  return html`${wideTable(['Anomaly', overNumbers('Count'), 'Meaning'], rows, 'anomalies')}
    <p class="note">Cycles that share transactions count once.</p>`;
}
