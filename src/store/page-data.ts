/** Wraps data for the pages in a script file, which even a page opened from disk can load. */

import { gunzipSync, gzipSync } from 'node:zlib';
import { jsonText } from '../core/json.ts';

const prefix = '(globalThis.clewData??={})';

export const isDataFile = (beginning: string): boolean => beginning.startsWith(prefix);

/** `name` is the file's path without `.js`, relative to the front page. */
export const dataFile = (name: string, value: unknown): string =>
  `${prefix}[${JSON.stringify(name)}]="${packed(jsonText(value))}"\n`;

const packed = (json: string): string => gzipSync(json).toString('base64');
const packedPart = /(?<=\]=")[A-Za-z0-9+/=]*(?="\n$)/;

/** An untrusted store may contain a file that decompresses to more than fits in memory. */
const bytesMax = 2 ** 28;

/** The JSON in the text of a data file. Throws for any other text. */
export const jsonIn = (text: string): string =>
  gunzipSync(Buffer.from(packedPart.exec(text)?.[0] ?? '', 'base64'), { maxOutputLength: bytesMax }).toString();

export const dataIn = (text: string): unknown => JSON.parse(jsonIn(text));

/** The text of that data file with other JSON. */
export const withJson = (text: string, json: string): string => text.replace(packedPart, () => packed(json));
