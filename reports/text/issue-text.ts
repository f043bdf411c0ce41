/**
 * Renders a violation as Markdown for a bug report: the reason, the operations involved, and the command to reproduce
 * it.
 */

import type { Finding } from '../../checkers/finding.ts';
import { callsOf, findingsIn } from '../run/evidence.ts';
import { plainMarkdown } from './github.ts';
import { leadSentences } from '../run/lead.ts';
import { clientOf, describeWrong, type Call } from '../run/operations.ts';
import type { ReportSubject } from '../run/subject.ts';
import type { Summary } from '../run/summary.ts';
import { ofSeveralKeys, operation, outcome, shorten, visibleLine } from '../format/values.ts';

const callsMax = 20;
const lineMax = 160;

/** Null where nothing was violated. */
export function issueText(subject: ReportSubject, summary: Summary): string | null {
  if (summary.answer !== 'invalid') return null;
  const { calls, wrong, finding } = shownBy(subject, summary);
  const width = Math.max(0, ...calls.map((call) => clientOf(call).length));
  const keyed = ofSeveralKeys(calls);
  const lines = calls.slice(0, callsMax).map((call) => {
    const { invocation, completion } = call;
    const fate = completion?.type === 'ok' ? '' : `  (${outcome(completion)})`;
    const mark = call === wrong ? `  <- ${describeWrong(call, finding)}` : '';
    return `${clientOf(call).padEnd(width)}  ${operation(invocation, completion, keyed)}${fate}${mark}`;
  });
  const more = calls.length > lines.length ? [`... and ${calls.length - lines.length} more`] : [];
  return [
    `**${plainMarkdown(subject.title)}**: ${[...leadSentences(summary.lead, subject.hasTimes), summary.reason].map(plainMarkdown).join(' ')}`,
    ...(lines.length === 0
      ? []
      : ['', 'The operations involved, in invocation order:', '', ...code([...lines, ...more])]),
    '',
    'To run it again:',
    '',
    ...code([subject.command]),
  ].join('\n');
}

/** An indented code block, since the data could close a fenced one. */
const code = (lines: readonly string[]): readonly string[] =>
  lines.map((line) => `    ${shorten(visibleLine(line), line.startsWith('process') ? lineMax : Infinity)}`);

/** The minimal failing history, or else the operations that the first finding names. */
function shownBy(
  { history }: ReportSubject,
  { checkers, byIndex }: Summary,
): {
  readonly calls: readonly Call[];
  readonly wrong: Call | undefined;
  readonly finding: Pick<Finding, 'kind' | 'isTimeout'>;
} {
  const [finding] = checkers.flatMap(({ answer, verdict }) => (answer === 'invalid' ? findingsIn(verdict) : []));
  if (finding === undefined) return { calls: [], wrong: undefined, finding: { kind: '' } };
  const { smallest: part = null } = finding;
  if (part !== null) {
    const few = callsOf(part, history);
    return {
      calls: few,
      wrong: few.find((call) => part.positions[call.invocation.index] === finding.operation),
      finding,
    };
  }
  const wrong = finding.unmet === undefined ? byIndex.get(finding.operation) : undefined;
  const all = new Set([...finding.others, finding.operation].flatMap((index) => byIndex.get(index) ?? []));
  return { calls: [...all].sort((a, b) => a.invocation.index - b.invocation.index), wrong, finding };
}
