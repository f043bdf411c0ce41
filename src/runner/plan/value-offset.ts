/** Gives workloads values that can be recognized among a server's bytes, if its definition asks for them. */

import type { Definition } from '../../definitions/definition.ts';
import { valueOffset } from '../../core/value-offset.ts';
import type { DrawnSchedule } from '../../store/plan.ts';

export const valueOffsetFor = (system: Definition): Pick<DrawnSchedule, 'valueOffset'> =>
  system.systemKind === 'servers' && system.recognizableValues === true ? { valueOffset } : {};
