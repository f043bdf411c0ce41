/** Measures starvation while real clusters run. All clusters of a process share one measuring thread. */

import { Worker } from 'node:worker_threads';

import { messageOf } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import { recordSample } from './samples.ts';

let worker: Worker | null = null;
const users = new Set<symbol>();

function startThread(): Worker {
  const thread = new Worker(modulePath(import.meta.url, './thread'), { execArgv: [] });
  thread.on('message', recordSample);
  thread.on('error', (error) => process.emitWarning(`can't measure the load of this machine: ${messageOf(error)}`));
  thread.unref();
  return thread;
}

/** Returns a function that ends the measurement. CLEW_STARVATION=ignore switches it off. */
export function monitorStarvation(): () => void {
  if (process.env['CLEW_STARVATION'] === 'ignore') return () => undefined;
  const user = Symbol();
  users.add(user);
  worker ??= startThread();
  return () => {
    users.delete(user);
    if (users.size > 0) return;
    void worker?.terminate();
    worker = null;
  };
}
