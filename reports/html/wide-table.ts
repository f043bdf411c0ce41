/** Tables with a header row, which scroll horizontally if they are wider than the page. */

import { html, type Html } from './html.ts';

/** The header cell of a numeric column. */
export const overNumbers = (title: string): Html => html`<th scope="col" class="number">${title}</th>`;

/** Each title is either text or a complete header cell. */
export function wideTable(titles: readonly (string | Html)[], rows: readonly Html[], name?: string): Html {
  return html`<div class="scroll" tabindex="0">
    <table${name !== undefined && html` class="${name}"`}>
      <thead>
        <tr>
          ${titles.map((title) => (typeof title === 'string' ? html`<th scope="col">${title}</th>` : title))}
        </tr>
      </thead>
      <tbody>
        ${rows}
      </tbody>
    </table>
  </div>`;
}
