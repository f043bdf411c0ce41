/** Decides which sections of a failing page are open, so that it takes at most five screens. */

import type { Section } from '../html/document.ts';

/** In pixels: five screens of 800, less the banner, the titles of folded sections and the footer. */
const openHeightMax = 2700;
const lineHeight = 24;
const lineLength = 115;

/** What a wide screen does not show. Folds may be nested, so the innermost go first. */
function visiblePart(markup: string): string {
  const rest = markup.replaceAll(/<details\s*>(?:(?!<details)[^])*?<\/details>/g, '<p>fold</p>');
  return rest === markup ? rest.replaceAll(/<div class="(?:narrow|names)">[^]*?<\/div>/g, '') : visiblePart(rest);
}

/** About how many pixels a section takes: its drawings, and its lines of text. The page has no script that could measure it. */
function heightOf({ body }: Section): number {
  const markup = visiblePart(body.markup);
  const drawings = [...markup.matchAll(/viewBox="\S+ \S+ \S+ ([\d.]+)"/g)].map(([, height]) => Number(height));
  const blocks = markup
    .replaceAll(/<pre[^]*?<\/pre>/g, (text) => text.replaceAll('\n', '<br>'))
    .replaceAll(/(?<=told">\s*)<ol class="story">[^]*?<\/ol>/g, '')
    .replaceAll(/<svg[^]*?<\/svg\s*>/g, '')
    .split(/<(?:p|li|tr|div|br|h\d|samp|dt|figcaption)\b[^>]*>/)
    .map(
      (block) =>
        block
          .replaceAll(/<[^>]*>/g, '')
          .replaceAll(/\s+/g, ' ')
          .trim().length,
    );
  const lines = blocks.reduce((sum, length) => sum + Math.ceil(length / lineLength), 3);
  const rowPadding = 12 * (markup.split('<tr').length - 1);
  return drawings.reduce((sum, height) => sum + height, lines * lineHeight + rowPadding);
}

/** The violation, and those of the `candidates` that still fit. The most important come first. */
export function openSections(violation: Section | null, candidates: readonly (Section | null)[]): readonly Section[] {
  const open = violation === null ? [] : [violation];
  let room = openHeightMax - (violation === null ? 0 : heightOf(violation));
  for (const section of candidates.filter((one) => one !== null)) {
    const height = heightOf(section);
    if (height > room) continue;
    open.push(section);
    room -= height;
  }
  return open;
}
