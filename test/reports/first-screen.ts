/** What a reader who does not know the planted bug must find at the top of a report. */

import { expect } from 'vitest';

/** Expects the sentence, the answer (or the node) that is wrong in red, and the steps that led to it. */
export function expectToTell(page: string): void {
  expect(/<p class="reason[^"]*">\s*(.+)\s*<\/p>/.exec(page)?.[1]?.length).toBeGreaterThan(20);
  // Where nothing gets on any more, no single answer is wrong: then the last messages are there.
  if (/<p class="reason[^>]*>\s*(?:none of \d+ (?:\S+ )?operations succeeded|roles changed)/i.test(page)) {
    expect(page).toContain('<g class="arrow message');
    return;
  }
  // A node that breaks a rule has no answer that could be red.
  expect(page).toMatch(/<g class="(?:bar failed|operation failed|happened (?:violation|crash))"/);
  expect(page).toMatch(/<section id="sequence">/);
}
