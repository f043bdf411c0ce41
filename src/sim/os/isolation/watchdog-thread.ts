/**
 * The thread that `watchdog.ts` starts. It writes directly to file descriptor 2, since `process.stderr` belongs to the
 * stuck thread.
 */

import { closeSync, writeSync } from 'node:fs';
import { Session } from 'node:inspector';
import { join } from 'node:path';
import { workerData } from 'node:worker_threads';
import { isRealMemoryShort, MiB } from '../../../core/real-memory.ts';
import type { Watch } from './watchdog.ts';

const { turns, isDebugged, limitS, heapBytes, isMain } = workerData as Watch;
/** Odd during a turn that has to end by itself. */
const turnCount = (): number => (Atomics.load(isDebugged, 0) === 1 ? 0 : Atomics.load(turns, 0));
const warn = (text: string): void => void writeSync(2, `\nclew: ${text}\n`);

/** The innermost line of the user's program on the main thread's stack. */
function stuckLocation(): Promise<string> {
  const session = new Session();
  session.connectToMainThread();
  const urls = new Map<string, string>();
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  const isUserCode = (line: string): boolean =>
    /^(?:file:|\/)/.test(line) && !line.includes(join(import.meta.dirname, '../../..'));
  return new Promise((resolve) => {
    session.once('Debugger.paused', ({ params: { callFrames } }) => {
      const lines = callFrames.map(({ location }) => `${urls.get(location.scriptId) ?? ''}:${location.lineNumber + 1}`);
      session.post('Debugger.resume', () => session.disconnect());
      resolve(lines.find(isUserCode)?.replace(/^(?:file:\/\/)?/, ' at ') ?? '');
    });
    session.post('Debugger.enable');
    session.post('Debugger.pause');
    // The debugger can't interrupt native code.
    setTimeout(resolve, 2000, '');
  });
}

function endProcess(why: string): void {
  warn(why);
  // Otherwise Node would print that it is waiting for a debugger.
  closeSync(2);
  const session = new Session();
  session.connectToMainThread();
  // The global `process` is the simulated program's at this point.
  session.post('Runtime.evaluate', {
    expression: 'require("node:process").reallyExit(255)',
    includeCommandLineAPI: true,
  });
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), 2000);
}

let last = 0;
/** Counted, not read from a clock, because the whole process may have been suspended. */
let seconds = 0;
setInterval(() => {
  const now = turnCount();
  seconds = now === last && (now & 1) === 1 ? seconds + 1 : 0;
  last = now;
  if (seconds === Math.ceil(limitS / 6)) {
    const since = `a simulated program has not yielded for ${seconds} s of real time, and may be in an infinite loop`;
    void (isMain ? stuckLocation() : Promise.resolve('')).then((at) => warn(`${since}${at}`));
  }
  if (seconds === Math.ceil(limitS) && isMain)
    endProcess(`gave up after ${limitS} s; CLEW_TURN_LIMIT=<seconds> raises this limit`);
}, 1000);

/** A turn that allocates without end escapes the memory limits. V8 would abort without saying where. */
function watchAllocation(): void {
  let turn = { count: 0, startBytes: 0, isReported: false };
  const timer = setInterval(() => {
    const count = turnCount();
    const bytes = process.memoryUsage.rss();
    if (count !== turn.count || (count & 1) === 0) turn = { count, startBytes: bytes, isReported: false };
    const growth = bytes - turn.startBytes;
    if (!turn.isReported && growth > heapBytes / 4) {
      turn.isReported = true;
      const text = `a simulated program has allocated ${Math.round(growth / MiB)} MiB without yielding`;
      void stuckLocation().then((at) => warn(`${text}${at}`));
    } else if (turn.isReported && isRealMemoryShort()) {
      clearInterval(timer);
      endProcess('gave up, because the machine is running out of memory');
    }
  }, 100);
}

if (isMain) watchAllocation();
