/** The entry point of a campaign's worker thread. Messages wait until the worker has been loaded. */

import { resolveOwnFilesDirectly } from '../../../core/own-files.ts';

resolveOwnFilesDirectly();
await import('./campaign-worker.ts');
