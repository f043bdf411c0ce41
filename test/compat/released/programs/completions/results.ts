/** Written for 0.11.0: states that its checker takes the results from completions. */

import type { Workload } from 'clew';
import { workload as totals } from './totals.ts';

export const workload: Workload = { ...totals, completions: 'results' };
