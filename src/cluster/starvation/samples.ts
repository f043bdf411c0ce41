/** Keeps the measurements of how much CPU time this machine has to spare, and says when it was starved. */

/** Times are those of `realClock`. */
export interface CpuSample {
  readonly fromMs: number;
  readonly toMs: number;
  /** The fraction of one core that a thread got while it wanted a whole one. */
  readonly share: number;
}

/** Five busy nodes on two cores leave a third of a core, and a system that spins must not excuse itself. */
export const starvedBelowShare = 0.2;
/** A dead node has to time out on any machine. */
const slowdownMax = 10;
/** Samples arrive late, so the latest ones stand for the present. */
const recentMs = 2000;

const starved: CpuSample[] = [];

export function recordSample(sample: CpuSample): void {
  if (sample.share < starvedBelowShare) starved.push(sample);
}

export function clearSamples(): void {
  starved.length = 0;
}

/** The samples that show starvation, and end after that time. */
export const starvedSince = (fromMs: number): readonly CpuSample[] =>
  starved.slice(starved.findLastIndex(({ toMs }) => toMs <= fromMs) + 1);

export interface Starvation {
  readonly starvedMs: number;
  /** The mean share during that time; 1 if there was none. */
  readonly share: number;
}

export function starvationIn(samples: readonly CpuSample[], fromMs: number, toMs: number): Starvation {
  let [starvedMs, cpuMs] = [0, 0];
  for (const sample of samples) {
    const overlapMs = Math.max(0, Math.min(toMs, sample.toMs) - Math.max(fromMs, sample.fromMs));
    starvedMs += overlapMs;
    cpuMs += overlapMs * sample.share;
  }
  return { starvedMs, share: starvedMs === 0 ? 1 : cpuMs / starvedMs };
}

/** The factor for a timeout that began at `fromMs`: 1 without starvation. Timeouts are long enough for half a core. */
export function slowdownIn(fromMs: number, nowMs: number): number {
  const sinceMs = fromMs - recentMs;
  const { starvedMs, share } = starvationIn(starvedSince(sinceMs), sinceMs, nowMs);
  const whileStarved = Math.min(slowdownMax, 0.5 / share);
  return 1 + ((whileStarved - 1) * starvedMs) / (nowMs - sinceMs);
}
