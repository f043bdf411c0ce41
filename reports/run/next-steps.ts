/** The section after the explanation of a violation: the commands that investigate it, and its text for an issue. */

import type { Section } from '../html/document.ts';
import { html, type Html } from '../html/html.ts';
import { issueText } from '../text/issue-text.ts';
import type { View } from './page-view.ts';

const commandRow = (title: string, command: string | null): Html | false =>
  command !== null && html`<p class="again"><span>${title}</span><code>${command}</code></p>`;

export function nextStepsSection({ input, summary, explanation }: View): Section | null {
  const issue = issueText(input, summary, explanation);
  const debug = input.debugCommand(summary);
  const atDamage = explanation?.focus === undefined ? null : input.debugCommand(summary, explanation.focus);
  if (issue === null && debug === null) return null;
  const body = html`${commandRow('Find what caused it', input.explainCommand)}
  ${commandRow('Look inside the node', debug)} ${atDamage !== debug && commandRow('Look where it goes wrong', atDamage)}
  ${
    issue !== null &&
    html`<details class="issue">
      <summary>Copy as issue text</summary>
      <pre tabindex="0">${issue}</pre>
    </details>`
  }`;
  return { id: 'next', title: 'What to do next', body };
}
