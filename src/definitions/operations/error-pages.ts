/** Turns the HTML page that a framework sends with an error into one line. */

const entities: Readonly<Record<string, string>> = { nbsp: ' ', lt: '<', gt: '>', quot: '"', '#39': "'", amp: '&' };

/** Replaces a page at the end of `text` by its message, without markup and stack. Other texts stay as they are. */
export function withoutMarkup(text: string): string {
  const start = text.search(/<!doctype html|<html[\s>]/i);
  if (start < 0) return text;
  const page = text.slice(start);
  const body = page.slice(Math.max(0, page.search(/<body[\s>]/i)));
  const [message = ''] = body
    .replaceAll(/<[^<>]*>/g, (tag) => (/^<br\b/i.test(tag) ? '\n' : ' '))
    .replaceAll(/&(#39|[a-z]+);/g, (entity, name: string) =>
      Object.hasOwn(entities, name) ? (entities[name] as string) : entity,
    )
    .split(/\n +at /, 1);
  return text.slice(0, start) + message.replaceAll(/\s+/g, ' ').trim();
}
