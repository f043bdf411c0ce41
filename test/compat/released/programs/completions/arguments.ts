/** Written for 0.11.0: states that its checker takes the arguments from completions. */

import type { Workload } from 'clew';
import { workload as elements } from './elements.ts';

export const workload: Workload = { ...elements, completions: 'arguments' };
