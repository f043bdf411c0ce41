import type { Definition } from '../../definitions/definition.ts';
import type { RunPlan } from '../../store/plan.ts';

/** For a new plan in the simulator. Protocols and containers see no real files. */
export const portableFor = (system: Definition): Pick<RunPlan, 'portable'> =>
  system.systemKind === 'servers' && system.compose === undefined ? { portable: true } : {};
