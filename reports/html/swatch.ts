/** A small square in the colour of a series or a kind of fault. */

import { html, type Html } from './html.ts';

export function swatch(fill: string): Html {
  return html`<svg class="swatch" width="11" height="11" aria-hidden="true">
    <rect width="11" height="11" rx="2" fill="${fill}" />
  </svg>`;
}
