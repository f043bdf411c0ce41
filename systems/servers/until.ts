/** Waiting for a cluster to settle, in `setup` and `restartGroup`. */

const everyMs = 250;
/** Shorter than the timeout of `setup`, so that the user sees the last error and not only a timeout. */
const defaultTimeoutMs = 150_000;

/** Repeats `attempt` until it resolves, and returns its result. After the timeout it throws the last error. */
export async function untilSuccess<Result>(
  attempt: () => Promise<Result>,
  timeoutMs = defaultTimeoutMs,
): Promise<Result> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (thrown) {
      // Waiting does not install a missing package.
      if (performance.now() > deadline || (thrown as Error).name === 'UsageError') throw thrown;
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
