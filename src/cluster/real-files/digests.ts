/** The digests by which a plan records the files that its run has read. */

import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { attempt } from '../../core/errors.ts';

export const digestOf = (content: string | Buffer): string => hash('sha256', content).slice(0, 16);

/** By path, size and time: the runs of a thread use the same files. */
const digests = new Map<string, string>();

/** `missing` unless it is a regular file that can be read. The path may come from a stored plan. */
export const digestOfFile = (path: string): string =>
  attempt(() => {
    const stats = statSync(path);
    if (!stats.isFile() || /^\/(?:proc|sys)\//.test(path)) return 'missing';
    return digests.getOrInsertComputed(`${path} ${stats.size} ${stats.mtimeMs}`, () => digestOf(readFileSync(path)));
  }, 'missing');
