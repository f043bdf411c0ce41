/** What the reference of `clew/fault` has listed. This only has to type-check. */

export {
  Violation, allDone, allEdges, background, commandFault, edgesOf, faultScript, findReturn, holdAll, killNode,
  observeSilence, planEdges, planGroups, planNode, planNodes, planNumber, random, releaseAll, someNodes, split,
  untilObserved, weigh,
} from 'clew/fault';

export type {
  ActiveFault, AnyTrouble, Capabilities, Capability, CommandFaultDefinition, CommandNode, Edge, Evidence, FaultKind,
  FaultPlan, FaultScript, Finding, NemesisTarget, NodePlace, NodeState, Observation, PacketRule, Random, Release,
  ScriptStep, Shaping, Skewing, Trouble, Victim,
} from 'clew/fault';
