/** Finds whole words in what nodes and programs have recorded. */

export const wordsIn = (text: string): readonly string[] => text.match(/[\p{L}\p{N}_-]+/gu) ?? [];

/** Returns a test for whether a text contains this string as a whole word. */
export function naming(phrase: string): (text: string) => boolean {
  const escaped = phrase.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`);
  const isNamed = new RegExp(String.raw`(?<![\w.-])${escaped}(?![\w-]|\.\w)`);
  return (text) => isNamed.test(text);
}
