/**
 * The package brings Node 24 for users who have an older one, and that is most of its weight. npm can't make a dependency depend on the
 * version of Node, so there is a second package without it.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import { leastNode } from '../core/package.ts';

/** Writes the package that npm has packed at `from` to `to`, which may be the same file, without the Node that it would install. */
export async function writeLeanPackage(from: string, to: string): Promise<void> {
  const packed = pack();
  const written = buffer(packed);
  for await (const entry of Readable.from([gunzipSync(await readFile(from))]).pipe(extract())) {
    const content = await buffer(entry);
    packed.entry(entry.header, entry.header.name === 'package/package.json' ? withoutNode(content) : content);
  }
  packed.finalize();
  await writeFile(to, gzipSync(await written));
}

function withoutNode(manifest: Buffer): string {
  const { optionalDependencies: _nodes, ...rest } = JSON.parse(manifest.toString()) as Record<string, unknown>;
  return `${JSON.stringify({ ...rest, engines: { node: `>=${leastNode}` } }, null, 2)}\n`;
}
