/** The event loop for runs whose nodes are programs. It drains ticks and promises between any two events. */

import { setImmediate } from 'node:timers';
import type { Timeline } from '../engine/timeline.ts';
import { thread } from '../thread.ts';
import { runMicrotasks } from '../os/process.ts';

/** Yields to the real event loop after this many events, so that Ctrl-C works during a long run. */
const eventsAtATime = 1024;

export interface Drive {
  drive<Value>(time: Timeline, work: () => Promise<Value>): Promise<Value>;
  /** Calls `action` once this promise and all earlier ones have settled. No event runs meanwhile. */
  whenDone(promise: Promise<unknown>, action: () => void): void;
  /** Rejects the current and every later `drive` with this error. */
  fail(error: Error): void;
}

/** `beforeEvent` runs with nothing of any program on the stack. */
export function makeDrive(beforeEvent: () => void): Drive {
  let waitingFor = 0;
  let last: Promise<unknown> = Promise.resolve();
  let resume: (() => void) | null = null;
  let failure: Error | null = null;

  return {
    drive: (time, work) =>
      new Promise((resolve, reject) => {
        let isOver = false;
        const over = (): void => void (isOver = true);
        const done = work();
        done.then(over, over);
        // A feature that can't be simulated aborts the run, even if the program has caught the error.
        done.then((value) => (failure === null ? resolve(value) : reject(failure)), reject);
        const run = (): void => {
          for (let i = 0; i < eventsAtATime; i++) {
            // Runs the control side's promise callbacks from the last event.
            runMicrotasks();
            if (isOver) return;
            try {
              if (failure !== null) throw failure;
              if (waitingFor === 0) beforeEvent();
              if (waitingFor > 0) {
                resume = next;
                return;
              }
              time.step();
            } catch (thrown) {
              isOver = true;
              reject(thrown instanceof Error ? thrown : new Error(String(thrown)));
              return;
            }
          }
          next();
        };
        const next = (): void => {
          resume = null;
          setImmediate(() => {
            run();
            thread.clearTraps();
          });
        };
        next();
      }),
    whenDone(promise, action) {
      waitingFor++;
      const before = last;
      last = Promise.allSettled([before, promise]).then(() => {
        waitingFor--;
        action();
        if (waitingFor === 0) resume?.();
      });
    },
    fail(error) {
      failure ??= error;
    },
  };
}
