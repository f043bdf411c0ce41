/**
 * `clew/fault`: the building blocks of the bundled faults, for a fault of your own. Export a `FaultKind` as `fault`, and name the module by
 * its path: `npx clew test raft --faults kill,./mine.ts`.
 */

import '../core/require-node.mjs';
import { checking } from '../core/inputs/check.ts';
import { commandFault as plainCommandFault } from '../../nemesis/faults/command.ts';
import { faultScript as plainFaultScript } from '../../nemesis/scripts/script.ts';
import { weigh as plainWeigh } from '../../nemesis/effects/measure.ts';
import { observeSilence as plainObserveSilence } from '../../nemesis/effects/silence.ts';

export type {
  ActiveFault,
  Evidence,
  FaultKind,
  FaultPlan,
  NemesisTarget,
  NodeState,
  Release,
  Shaping,
  Skewing,
} from '../../nemesis/fault.ts';
export type { Capabilities, Capability, Edge, NodePlace, Observation, PacketRule } from '../cluster/faults.ts';
export type { Random } from '../core/random.ts';
export { random } from '../core/random.ts';

export type { CommandFaultDefinition, CommandNode } from '../../nemesis/faults/command.ts';
export const commandFault = checking('commandFault', plainCommandFault);
export type { FaultScript, ScriptStep } from '../../nemesis/fault.ts';
export const faultScript = checking('faultScript', plainFaultScript);
export { Violation } from '../definitions/fault-commands.ts';
export { allDone, background } from '../../nemesis/background.ts';
export { type Finding, untilObserved } from '../../nemesis/effects/measure.ts';
export const weigh = checking('weigh', plainWeigh);
export { someNodes } from '../../nemesis/selection/group.ts';
export const observeSilence = checking('observeSilence', plainObserveSilence);
export { holdAll, releaseAll } from '../../nemesis/hold.ts';
export { planEdges, planGroups, planNode, planNodes, planNumber } from '../../nemesis/fault-plan.ts';
export type { Trouble, Trouble as AnyTrouble } from '../../nemesis/target/primitive-faults.ts';
export { allEdges, edgesOf, split } from '../../nemesis/topology.ts';
export { findReturn, killNode, type Victim } from '../../nemesis/faults/victim.ts';
