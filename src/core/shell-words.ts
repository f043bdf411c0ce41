/** Words of a POSIX shell. */

/** Quotes an argument, if necessary. */
export function quote(word: string): string {
  return /^[\w./,:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** What `--set` takes for a setting. A text that it would read as JSON, such as "1", keeps its quotes. */
export const settingArg = ([name, value]: readonly [name: string, value: unknown]): string =>
  `${name}=${typeof value === 'string' && !isJson(value) ? value : JSON.stringify(value)}`;

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
