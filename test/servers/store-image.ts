/** The store beside this file in containers of an image that has only Node.js. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';
import { system as store } from './store.ts';

const { image, node } = await nodeImage(await openEngine());
const script = readFileSync(join(import.meta.dirname, 'store.mjs'), 'utf8');

export const system: ServerSystem = {
  ...store,
  image,
  recoversWithinS: 6,
  run: ({ settings }) => ({ command: [node, 'store.mjs', (settings['disk'] as string | undefined) ?? 'synced'] }),
  files: () => ({ 'store.mjs': script }),
};
