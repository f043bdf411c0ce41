/** Written for 0.11.0: states that its checker takes the arguments from completions, which is refused. */

import { workload as elements } from './elements.ts';

export const workload = { ...elements, completions: 'arguments' };
