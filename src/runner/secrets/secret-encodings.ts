/** Builds the pattern that finds a known secret in its usual encodings. */

const hexOf = (code: number, digits: number): string => code.toString(16).padStart(digits, '0');
const anyCase = (hex: string): string => hex.replaceAll(/[a-f]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);

const otherForms: Readonly<Record<string, readonly string[]>> = {
  '&': ['&amp;'],
  '<': ['&lt;'],
  '>': ['&gt;'],
  '"': ['\\\\{0,3}&quot;', '""'],
  "'": ['&apos;', "''", "'\\\\{1,4}''"],
  ' ': ['\\+'],
  '\t': ['\\\\{1,4}t'],
};

/** Libraries differ in which characters they escape, so each character may have any of its forms. */
function characterPattern(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  const bytes = Array.from(Buffer.from(character), (byte) => hexOf(byte, 2));
  const units = character.split('').map((unit) => hexOf(unit.charCodeAt(0), 4));
  const forms = [
    ...(otherForms[character] ?? []),
    `&#(?:0?${code}|x${anyCase(hexOf(code, 2))});`,
    bytes.map((byte) => `(?:%(?:25)?|\\\\{1,4}x)${anyCase(byte)}`).join(''),
    units.map((unit) => `\\\\{1,4}u${anyCase(unit)}`).join(''),
    // Files are read as Latin-1.
    ...(bytes.length > 1 ? [bytes.map((byte) => `\\x${byte}`).join('')] : []),
    `\\\\{0,7}${units.map((unit) => `\\u${unit}`).join('')}`,
  ];
  return `(?:${forms.join('|')})`;
}

/** Within a longer text, the value may begin at any of three offsets. The characters at its ends depend on that text. */
const base64Patterns = (bytes: Buffer): readonly string[] =>
  [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), bytes])
      .toString('base64')
      .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3))
      .replaceAll('+', '(?:[+-]|%2B)')
      .replaceAll('/', '(?:[/_]|%2F)'),
  );

/** Matches the value as it is, with the escapes of JSON, HTML, URLs, SQL and shells, in Base64, and in hexadecimal. */
export function encodingsOf(value: string): RegExp {
  const bytes = Buffer.from(value);
  const text = value.replaceAll(/\\+|[^A-Za-z\d]/gu, (part) =>
    part.startsWith('\\') ? `(?:\\\\|%5[Cc]|&#92;){1,${8 * part.length}}` : characterPattern(part),
  );
  // A hash may contain a value such as "abc123" by chance.
  const whole = /^[\da-f]{1,11}$/.test(value) ? `(?<![\\da-f]{3})${text}(?![\\da-f]{3})` : text;
  const hex = Array.from(bytes, (byte) => anyCase(hexOf(byte, 2))).join(' ?');
  return new RegExp([whole, hex, ...base64Patterns(bytes)].join('|'), 'g');
}
