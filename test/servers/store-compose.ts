/** The store beside this file as a compose project of three services. */

import type { ServerSystem } from '../../src/definitions/server.ts';
import { system as store } from './store-image.ts';

// For the compose file.
process.env['CLEW_STORE_IMAGE'] = store.image;
const { image: _image, run: _run, files: _files, ...rest } = store;

export const system: ServerSystem = { ...rest, compose: { file: 'compose.yml', nodes: ['n1', 'n2', 'n3'] } };
