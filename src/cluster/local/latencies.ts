/** Message latencies for the `local` cluster, as Maelstrom's `--latency` and `--latency-dist` define them. */

import type { Settings } from '../../definitions/protocol.ts';
import { unknownName } from '../../core/errors.ts';

const steps = 100;

/** The quantile function of each distribution, with a mean of 1. */
const quantiles: Readonly<Record<string, (share: number) => number>> = {
  constant: () => 1,
  uniform: (share) => 2 * share,
  exponential: (share) => -Math.log(1 - share),
};

export const latencyDistributions: readonly string[] = Object.keys(quantiles);

/** Equally likely latencies, in µs. */
export function latencies({ latency = 0, latencyDist = 'constant' }: Settings): readonly number[] {
  const quantile = typeof latencyDist === 'string' ? quantiles[latencyDist] : undefined;
  if (quantile === undefined) throw unknownName('distribution', JSON.stringify(latencyDist), latencyDistributions);
  return Array.from({ length: steps }, (_, i) => Math.round(1000 * Number(latency) * quantile((i + 0.5) / steps)));
}
