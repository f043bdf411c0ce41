import { slowdownIn } from './starvation/samples.ts';

/** The clock of the control node: real time for netns and docker, virtual time in the simulator. */
export interface Clock {
  /** Milliseconds from an arbitrary start, with fractions; never goes back. */
  now(): number;
  /** Runs `action` once after `ms`. The returned function cancels it. */
  after(ms: number, action: () => void): () => void;
  /**
   * The same for callbacks that only observe the run, such as its progress display. The simulator's hash leaves them out.
   * Absent where nothing is hashed.
   */
  aside?(ms: number, action: () => void): () => void;
  sleep(ms: number): Promise<void>;
  /** The factor by which starvation extends a timeout that began at this time. Absent for virtual time. */
  slowdownSince?(fromMs: number): number;
}

const { timeOrigin } = performance;

/** The machine's monotonic clock, in milliseconds since the epoch so that it compares across processes of this machine. */
export const realClock: Clock = {
  now: () => timeOrigin + performance.now(),
  after(ms, action) {
    // Node prints a warning for a time that has passed.
    const timer = setTimeout(action, Math.max(0, ms));
    return () => {
      clearTimeout(timer);
    };
  },
  sleep: (ms) => new Promise((resolve) => realClock.after(ms, resolve)),
  slowdownSince: (fromMs) => slowdownIn(fromMs, realClock.now()),
};
