/**
 * Says whether this thread only executes runs. It is a separate file so that code which starts threads need not load
 * the simulator.
 */

/**
 * True if the thread executes one run after another, and nothing else. Globals then stay replaced between runs: V8
 * discards optimized code whenever they change, so each run would start slowly.
 */
export const thread = {
  isForRuns: false,
  /** The CPU time of the real processes behind this thread's Linux programs, counted when they end. */
  programsCpuMs: 0,
  /** Discards the warm starts of Linux programs. The kernel sets it, so that other runs need not load the kernel. */
  forgetStarts: (): void => undefined,
  /** Undoes what `linux/addon.ts` does to this thread. A new process would inherit the trap for `rdtsc`, and crash. */
  clearTraps: (): void => undefined,
  /** Called when a long run has finished a part, such as a trial, to show that the thread is not stuck. */
  onProgress: (): void => undefined,
};
