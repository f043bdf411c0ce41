/** Ties the failure rates of a regression file to the plan on which they were measured. */

import { createHash } from 'node:crypto';
import { canonical, type Json } from '../core/json.ts';

type Digested = Partial<Record<'nodes' | 'concurrency' | 'simulator' | 'progress' | 'course' | 'scenario', unknown>>;

/** Leaves out the seed, which each variation replaces, and the settings and the mutant, which may be the fix. */
export function planDigest({ nodes, concurrency, simulator, progress, course, scenario }: Digested): string {
  const parts = [nodes, concurrency, simulator, progress, course, scenario ?? null];
  const text = canonical(JSON.parse(JSON.stringify(parts)) as Json);
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
