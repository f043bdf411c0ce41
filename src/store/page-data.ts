/** Wraps data for the pages in a script file, which even a page opened from disk can load. */

import { gunzipSync, gzipSync } from 'node:zlib';
import { jsonText } from '../core/json.ts';

const prefix = '(globalThis.clewData??={})';

export const isDataFile = (beginning: string): boolean => beginning.startsWith(prefix);

/** `name` is the file's path without `.js`, relative to the front page. */
export function dataFile(name: string, value: unknown): string {
  const packed = gzipSync(jsonText(value)).toString('base64');
  return `${prefix}[${JSON.stringify(name)}]="${packed}"\n`;
}

/** An untrusted store may contain a file that decompresses to more than fits in memory. */
const bytesMax = 2 ** 28;

/** Parses the text of a data file. Throws for any other text. */
export function dataIn(text: string): unknown {
  const [, packed = ''] = /\]="([A-Za-z0-9+/=]*)"\n$/.exec(text) ?? [];
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: bytesMax }).toString());
}
