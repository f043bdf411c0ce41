/** Renders the page of `clew/check`, also where the reports can't be loaded: in Jest's sandbox. */

import { Worker } from 'node:worker_threads';
import { modulePath } from '../core/package.ts';
import type { PageRequest } from './page.ts';

export async function renderPage(request: PageRequest): Promise<string> {
  // Jest refuses `import()`. Any other error recurs in the thread.
  const loaded = await import('./page.ts').catch(() => null);
  if (loaded !== null) return loaded.requestedPage(request);
  const thread = new Worker(modulePath(import.meta.url, './page-thread'), { workerData: request, execArgv: [] });
  return new Promise((resolve, reject) => thread.once('message', resolve).once('error', reject));
}
