/** Renders the events before a cluster's violation as a list. */

import { count, moment, value } from '../format/values.ts';
import { html, type Html } from '../html/html.ts';
import type { SequenceRow } from './sequence.ts';
import type { Fields } from '../../src/core/json.ts';

function item({ kind, ns, text, details, conditions, logs, skipped }: SequenceRow): Html {
  return html`${skipped > 0 && html`<li class="is-gap"><small>⋮</small>${count(skipped, 'event')} left out</li>`}
    <li class="is-${kind}">
      <small>${moment(ns)}</small>
      <div>
        <span>${kind === 'violation' && '✗ '}${text}</span>
        ${details.length > 0 && html`<p>${details.map((detail) => (detail.endsWith('.') ? detail : `${detail}.`)).join(' ')}</p>`}
        ${conditions !== '' && html`<p class="conditions">${conditions}</p>`}
        ${logs.map((line) => html`<samp><b>${line.node}, ${moment(line.ns)}:</b> ${line.text}</samp>`)}
      </div>
    </li>`;
}

/** `hasOthers`: the page also shows what other checkers found, which may concern other keys. */
export function sequenceView(rows: readonly SequenceRow[], hasOthers: boolean, settings: Fields = {}): Html {
  const chosen = Object.entries(settings).map(([name, setting]) => `${name} ${value(setting)}`);
  return html`<p class="note">
      Only what the run recorded about
      ${hasOthers ? 'the violation in the headline, not about the others' : 'the violation'}. A node’s faults are stated
      where they change, and need not be the cause.
      ${rows.some(({ logs }) => logs.length > 0) && 'Their log lines are picked by keywords.'}
      ${chosen.length > 0 && `The system’s settings: ${chosen.join(', ')}.`}
    </p>
    <ol class="sequence">
      ${rows.map(item)}
    </ol>`;
}

export const sequenceStyle = `
.sequence { margin: 10px 0 0; padding: 0; list-style: none; } .sequence li { display: flex; align-items: baseline; gap: 12px; padding: 3px 0 3px 6px; border-left: 3px solid var(--rule); overflow-wrap: anywhere; }
.sequence small { flex: 0 0 4.2rem; white-space: nowrap; text-align: right; font-variant-numeric: tabular-nums; } .sequence div { min-width: 0; }
.sequence p, .sequence .is-gap { margin: 0; font-size: .86rem; color: var(--muted); } .sequence samp { display: block; font: .76rem/1.5 var(--mono); color: var(--muted); }
.sequence { line-height: 1.4; font-size: .92rem; } .sequence .conditions { color: var(--info); }
.sequence .is-leader { border-color: var(--leader); } .sequence .is-fault, .sequence .is-down { border-color: var(--info); } .sequence .is-operation { border-color: var(--ok); }
.sequence .is-operation span, .sequence .is-violation span { font-weight: 650; } .sequence .is-violation { border-color: var(--invalid); color: var(--invalid); }
`;
