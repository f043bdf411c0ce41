/** Follows the log of one container of a pod across its restarts, and across broken connections. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Kubectl, Stream } from './kubectl.ts';

const retryMs = 500;
/** The last lines of a container that has exited arrive within this time. */
const drainsWithinMs = 1000;

export interface LogOptions {
  readonly kubectl: Kubectl;
  readonly pod: string;
  readonly container: string;
  /** A pod that ran before the test has older lines, which are left out. */
  readonly skipsOldLines: boolean;
  readonly isRunning: () => boolean;
  readonly onLine: (text: string) => void;
}

export class ContainerLog {
  readonly #options: LogOptions;
  /** The time of the latest line, on the clock of the pod's machine. Such times sort as text. */
  #latest: string | null = null;
  #stream: Stream | null = null;
  #isOver = false;

  constructor(options: LogOptions) {
    this.#options = options;
  }

  /** Call it whenever a container has started, even if it has exited again. */
  follow(): void {
    if (this.#stream !== null || this.#isOver) return;
    const { kubectl, pod, container, skipsOldLines, isRunning, onLine } = this.#options;
    const known = this.#latest;
    const since = known === null ? (skipsOldLines ? ['--since=2s'] : []) : [`--since-time=${known}`];
    this.#stream = kubectl.stream(['logs', pod, `--container=${container}`, '-f', '--timestamps', ...since], (line) => {
      const [, time, text = ''] = /^(\d{4}-\S+) ?(.*)$/s.exec(line) ?? [];
      // `--since-time` has whole seconds, so it repeats lines.
      if (time === undefined || (known !== null && time <= known)) return;
      this.#latest = time;
      onLine(text);
    });
    void this.#stream.ended.then(async () => {
      await sleep(retryMs, null, { ref: false });
      this.#stream = null;
      if (isRunning()) this.follow();
    });
  }

  /** Resolves when the lines of a container that has exited have arrived. */
  async drained(): Promise<void> {
    await Promise.race([this.#stream?.ended, sleep(drainsWithinMs)]);
  }

  stop(): void {
    this.#isOver = true;
    this.#stream?.stop();
  }
}
