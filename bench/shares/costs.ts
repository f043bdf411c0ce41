/** The file in which `counter.ts` records a campaign. */

import { join } from 'node:path';

export interface RunCost {
  readonly kind: 'run';
  /** Null if the run repeats another, for example to probe a failure for its cause. */
  readonly profile: string | null;
  /** Of the simulating thread. */
  readonly cpuSeconds: number;
  /** Each includes its extra steps. */
  readonly scenarios: readonly { readonly name: string; readonly cpuSeconds: number }[];
}

export interface Find {
  readonly kind: 'canary' | 'failure' | 'mutant';
  readonly name: string;
  readonly profile: string | null;
  readonly scenario: string | null;
}

export type CostLine = RunCost | Find;

export const costsFile = (store: string): string => join(store, 'costs.jsonl');

/** The module that a campaign has to preload. */
export const costCounter = (store: string): string =>
  new URL(`counter.ts?log=${encodeURIComponent(costsFile(store))}`, import.meta.url).href;
