/**
 * Renders what the nodes did for one transaction, saga or object as a table, together with client responses, crashes
 * and faults.
 */

import { baseName } from '../../src/history/nemesis-record.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { truncateText } from '../format/truncate.ts';
import { html, type Html } from '../html/html.ts';
import type { Step, Narrative } from './narrative.ts';
import { answeringNode, clientOf, type Call } from '../run/operations.ts';
import { seconds } from '../space-time/svg.ts';
import type { FaultSpan } from '../space-time/fault-spans.ts';
import type { Violation } from '../space-time/section.ts';
import { overNumbers, wideTable } from '../html/wide-table.ts';
import { count, listed, operation, outcome } from '../format/values.ts';

export interface NarratedRun extends Pick<Violation, 'violated' | 'shownBy'> {
  readonly records: readonly TraceRecord[];
  readonly faults: readonly FaultSpan[];
}

interface Row {
  readonly ns: number;
  readonly node: string;
  readonly about?: string;
  readonly kind?: 'failed' | 'trouble';
  readonly what: Html;
}

const textMax = 400;
const operationMax = 130;
/** How many of a node's latest crashes and restarts are shown. */
const restartsMax = 4;
const faultsMax = 5;
const silenceNs = 1e9;

const stepRow = ({ at, node, about, text, flaw }: Step): Row => ({
  ns: at.ns,
  node,
  about,
  what: html`${truncateText(text, textMax)}${flaw !== null && html`<br /><b class="lost">✗ But ${flaw}.</b>`}`,
});

/** `wrong` says what is wrong with the response, if anything. It replaces a response that is too long to read. */
function answerRows(call: Call, wrong: string | null): readonly Row[] {
  const { invocation, completion } = call;
  if (completion === null) return [];
  const label = operation(invocation, completion, true);
  const isWrong = wrong !== null;
  const what =
    isWrong && label.length > operationMax
      ? html`✗ the ${invocation.f} of ${clientOf(call)} shows it: ${wrong}`
      : html`${isWrong && '✗ '}${clientOf(call)} gets a response (${outcome(completion)}):
          <code>${truncateText(label, operationMax)}</code>`;
  return [{ ns: completion.time, node: answeringNode(call) ?? '', what, ...(isWrong && { kind: 'failed' }) }];
}

function restartRows(node: string, records: readonly TraceRecord[], isIn: (ns: number) => boolean): readonly Row[] {
  return records
    .filter((record) => record.node === node && (record.kind === 'exit' || record.kind === 'start'))
    .filter(({ time }) => isIn(time))
    .slice(-restartsMax)
    .map(({ time: ns, kind }) => {
      return {
        ns,
        node,
        kind: 'trouble',
        what: html`${kind === 'exit' ? 'goes down' : 'restarts from disk'}`,
      };
    });
}

export function narrativeView({ subjects, steps, leftOut }: Narrative, run: NarratedRun): Html {
  const { records, faults, violated, shownBy } = run;
  const [fromNs = 0, toNs = 0] = [steps[0]?.at.ns, steps.at(-1)?.at.ns];
  const endNs = violated?.at.ns ?? toNs;
  // For an object, the steps already include the other operations of the finding.
  const isOfKey = subjects[0] === shownBy.at(-1)?.invocation.key;
  const isNarrated = (call: Call): boolean =>
    steps.some(
      ({ client, at }) =>
        client === clientOf(call) && at.ns >= call.invocation.time && at.ns <= (call.completion?.time ?? Infinity),
    );
  const answered = isOfKey
    ? shownBy.slice(-1)
    : shownBy.filter(
        (call) => call === shownBy.at(-1) || isNarrated(call) || steps.every(({ client }) => client === null),
      );
  const rows: readonly Row[] = [
    ...[...new Map(faults.map((fault) => [`${fault.words} ${fault.fromNs}`, fault])).values()]
      .filter((fault) => baseName(fault.kind) !== 'kill' && fault.fromNs <= toNs && (fault.toNs ?? Infinity) >= fromNs)
      .slice(-faultsMax)
      .map(({ words: label, fromNs: ns, toNs: overNs }): Row => {
        const until = overNs === null ? '' : `, until ${seconds(overNs)} s`;
        return { ns, node: '', kind: 'trouble', what: html`Fault: ${label}${until}` };
      }),
    ...[...new Set(steps.map(({ node }) => node))].flatMap((node) =>
      restartRows(node, records, (ns) => ns > fromNs && ns <= toNs),
    ),
    ...steps.map(stepRow),
    ...(isOfKey || endNs - toNs < silenceNs
      ? []
      : [{ ns: toNs, node: '', what: html`<i>After this, no node does anything more for ${listed(subjects)}.</i>` }]),
    ...answered.flatMap((call) => answerRows(call, call === shownBy.at(-1) ? (violated?.text ?? '') : null)),
    ...(violated === null || shownBy.length > 0
      ? []
      : [{ ns: endNs, node: '', kind: 'failed' as const, what: html`✗ ${violated.text}` }]),
  ];
  const isMixed = subjects.length > 1;
  return html`<p class="note">
      The steps that the nodes reported, in chronological order.
      ${leftOut > 0 && `${count(leftOut, 'other step')} ${leftOut === 1 ? 'is' : 'are'} not shown.`}
    </p>
    ${wideTable(
      [overNumbers('s'), 'Node', ...(isMixed ? ['For'] : []), 'What happened'],
      rows
        .toSorted((a, b) => a.ns - b.ns)
        .map(
          ({ ns, node, about = '', kind = '', what }) =>
            html`<tr class="${kind}">
              <td class="number">${seconds(ns)}</td>
              <td class="nowrap">${node}</td>
              ${isMixed && html`<td class="nowrap">${about}</td>`}
              <td>${what}</td>
            </tr>`,
        ),
      'program narrative',
    )}`;
}
