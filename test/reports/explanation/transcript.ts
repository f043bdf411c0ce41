/** A whole explanation as text: its rows as the page marks them, its messages, its lanes, where the diagram draws each, and with which marks. */

import type { Box, Label, Point } from '../../../reports/explanation/diagram/geometry.ts';
import { labelsBesideShapes, labelsInColumn, ticksOf } from '../../../reports/explanation/diagram/labels.ts';
import { lanesOf, type Lane } from '../../../reports/explanation/diagram/lanes.ts';
import { layoutOf } from '../../../reports/explanation/diagram/layout.ts';
import type { Explanation } from '../../../reports/explanation/explanation.ts';
import { explanationLines } from '../../../reports/explanation/text.ts';
import { moment } from '../../../reports/format/values.ts';
import type { Width } from '../../../reports/html/axis.ts';
import { explanationSection } from '../../../reports/run/failure-sections.ts';
import type { View } from '../../../reports/run/page-view.ts';

export const lanesIn = ({ input, faults, summary: { stories } }: View, explanation: Explanation): readonly Lane[] =>
  lanesOf(explanation, { ...input, faults, stories });

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ['', `# ${title}`, ...lines];

const textOf = (markup: string): string =>
  markup
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/\s+/g, ' ')
    .trim();

const point = ({ x, y }: Point): string => `${Math.round(x)},${Math.round(y)}`;
const box = (one: Box): string => `${point(one)} ${Math.round(one.width)}×${Math.round(one.height)}`;
const label = (one: Label | undefined): string => (one === undefined ? '' : ` “${one.lines.join('|')}” ${point(one)}`);

export function drawingLines(explanation: Explanation, lanes: readonly Lane[], screen: Width): readonly string[] {
  const layout = layoutOf(explanation, lanes, screen);
  const labels = screen === 'wide' ? labelsBesideShapes(layout) : labelsInColumn(layout);
  return section(`Drawn ${screen}, ${layout.width}×${layout.height}`, [
    ...(screen === 'wide'
      ? [
          `ticks${ticksOf(layout)
            .map((tick) => label(tick.label))
            .join('')}`,
        ]
      : []),
    `lanes ${layout.lanes.map(({ lane, band }) => `${lane.name} ${box(band)}`).join('; ')}`,
    ...layout.steps.map(
      (one) =>
        `step ${one.index + 1} ${point(one.centre)}${one.bar === null ? '' : ` in ${box(one.bar)}`}${label(labels.get(one))}`,
    ),
    ...layout.periods.map((one) => `strip ${one.lane.name} ${box(one.strip)}${label(labels.get(one))}`),
    ...layout.arrows.map((one) => `arrow ${one.curve.map(point).join(' ')}${label(labels.get(one))}`),
  ]);
}

/** An element of the SVG with its classes, such as `g.message.lost`. */
function markOf(tag: string, attributes: string): string {
  const [, classes = ''] = /class="([^"]*)"/.exec(attributes) ?? [];
  return [tag, ...classes.split(' ').filter((name) => name !== '')].join('.');
}

/** A line for each mark of the SVG: its classes, which decide how it looks, its shapes, and its tooltip. */
function markLines(svg: string): readonly string[] {
  const groupOrBar = /<g\s.*?<\/g\s*>|<rect class="duration[^>]*>/gs;
  return [...svg.matchAll(groupOrBar)].flatMap(([whole]) => {
    const marks = [...whole.matchAll(/<(g|path|rect|circle)\s([^>]*)>/g)].map(([, tag = '', attributes = '']) =>
      markOf(tag, attributes),
    );
    const [, tooltip] = /<title>(.*?)<\/title/s.exec(whole) ?? [];
    if (marks[0] === 'g.tick') return [];
    return [...marks, ...(tooltip === undefined ? [] : [`“${textOf(tooltip)}”`])].join(' ');
  });
}

function laneLine({ name, periods, hasMoreFaults }: Lane): string {
  const strips = periods.map(
    ({ label: text, fromNs, toNs }) =>
      `${text} (${moment(fromNs)} to ${Number.isFinite(toNs) ? moment(toNs) : 'the end'})`,
  );
  return `${name}: ${[...strips, ...(hasMoreFaults ? ['more faults'] : [])].join('; ') || 'nothing'}`;
}

export function transcriptOf(view: View): string {
  const { explanation, summary } = view;
  if (explanation === null) throw new Error('the run has no explanation');
  const { cause, subject, focus, links } = explanation;
  const lanes = lanesIn(view, explanation);
  const markup = explanationSection(view)?.body.markup ?? '';
  const found = (pattern: RegExp, within = markup): readonly string[] =>
    [...within.matchAll(pattern)].map(([, inner = '']) => textOf(inner));
  // Both widths have the same marks.
  const [svg = ''] = /<svg.*?<\/svg>/s.exec(markup) ?? [];
  const marks = markup
    .split('<li class="is-')
    .slice(1)
    .map((row, i) => `${i + 1}: ${found(/<mark>(.*?)<\/mark>/gs, row).join(', ')}`.trim());
  return `${[
    `reason: ${summary.reason}`,
    `cause: ${cause ?? 'none'}`,
    `subject: ${JSON.stringify(subject)}`,
    `focus: ${focus === undefined ? 'none' : `${focus.node} at ${moment(focus.ns)}`}`,
    ...section('Steps', explanationLines(explanation, { withDetails: true })),
    ...section('Marked words', [marks.join(' | ')]),
    ...section(
      'Messages',
      links.map(({ from, to, label: text }) =>
        `${from + 1} → ${typeof to === 'number' ? to + 1 : `lost on the way to ${to.lostAt}`} ${text ?? ''}`.trim(),
      ),
    ),
    ...section('Lanes', [...lanes.map(laneLine), ...found(/<figcaption>(.*?)<\/figcaption>/gs)]),
    ...drawingLines(explanation, lanes, 'wide'),
    ...drawingLines(explanation, lanes, 'narrow'),
    ...section('Marks of the SVG', markLines(svg)),
  ].join('\n')}\n`;
}
