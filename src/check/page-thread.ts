/** Renders one page, outside of Jest's sandbox. */

import { parentPort, workerData } from 'node:worker_threads';
import { requestedPage, type PageRequest } from './page.ts';

parentPort?.postMessage(await requestedPage(workerData as PageRequest));
