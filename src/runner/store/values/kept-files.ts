/** Searches the files and logs that were kept of real nodes. */

import { createReadStream, existsSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { StreamSearch, type RawObservation, type ValueSearch } from '../../../core/value-search.ts';
import { nodeLogFile } from '../../../store/layout.ts';
import type { KeptFiles } from '../../../store/run.ts';
import { filesBelow } from '../../secrets/project-secrets.ts';

export interface KeptRun {
  readonly directory: string;
  readonly nodes: readonly string[];
  readonly kept: KeptFiles | undefined;
}

/** Returns the first match of each value in each file. Rejects when `signal` aborts. */
export async function searchKeptFiles({ directory, nodes, kept }: KeptRun, search: ValueSearch, signal: AbortSignal) {
  const observations: RawObservation[] = [];
  const searchFile = async (node: string, action: 'stored' | 'logged', path: string): Promise<void> => {
    const file = relative(directory, path).replaceAll(sep, '/');
    const stream = new StreamSearch(search);
    const seen = new Set<RawObservation['value']>();
    for await (const piece of createReadStream(path, { signal, highWaterMark: 2 ** 20 }))
      for (const found of stream.next(piece as Buffer).filter(({ value }) => !seen.has(value))) {
        seen.add(found.value);
        observations.push({ node, action, file, ...found });
      }
  };
  const incomplete: string[] = [];
  for (const node of nodes) {
    const { data = null, logs = [], omitted = [], error } = kept?.nodes.find((one) => one.node === node) ?? {};
    for (const path of data === null ? [] : filesBelow(join(directory, data.path)))
      await searchFile(node, 'stored', path);
    for (const path of [...logs.map((log) => join(directory, log.path)), nodeLogFile(directory, node)])
      if (existsSync(path)) await searchFile(node, 'logged', path);
    if (omitted.length > 0 || error !== undefined) incomplete.push(node);
  }
  // A node without files has no entry.
  if ((kept?.nodes.length ?? 0) === 0)
    return { observations, omitted: 0, problem: 'the run has kept no files of its nodes' };
  const problem = `the run has no complete copy of the data of ${incomplete.join(', ')}`;
  return { observations, omitted: 0, ...(incomplete.length > 0 && { problem }) };
}
