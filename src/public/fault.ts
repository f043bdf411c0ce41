/**
 * `clew/fault`: the building blocks of the bundled faults, for a fault of your own. Export a `FaultKind` as `fault`, and name the module by
 * its path: `npx clew test raft --faults kill,./mine.ts`.
 */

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

export { commandFault, type CommandFaultDefinition, type CommandNode } from '../../nemesis/faults/command.ts';
export { Violation } from '../../systems/fault-commands.ts';
export { allDone, background } from '../../nemesis/background.ts';
export { type Finding, untilObserved, weigh } from '../../nemesis/effects/measure.ts';
export { someNodes } from '../../nemesis/selection/group.ts';
export { observeSilence } from '../../nemesis/effects/silence.ts';
export { holdAll, releaseAll } from '../../nemesis/hold.ts';
export { planEdges, planGroups, planNode, planNodes, planNumber } from '../../nemesis/fault-plan.ts';
export type { AnyTrouble, Trouble } from '../../nemesis/target/troubles.ts';
export { allEdges, edgesOf, split } from '../../nemesis/topology.ts';
export { findReturn, killNode, type Victim } from '../../nemesis/faults/victim.ts';
