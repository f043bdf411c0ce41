/** What the reference of `clew/scenario` has listed. This only has to type-check. */

export {
  ScenarioError, calmWorld, plainIdiom, raftDisk, scenario,
} from 'clew/scenario';

export type {
  Asking, ClientOperation, Dialect, Duration, HeldCall, HeldMessages, Holding, Holdings, HoldingsIdiom, Idiom,
  InflictedFault, LogView, MessageChoice, MessageRule, MessageSummary, NodeChoice, NodeChoices, NodeView, ObservedNode,
  Outcome, OwnCall, OwnClient, Played, RaftDisk, Scenario, ScenarioClient, ScenarioNode, ScenarioOperation,
  ScenarioOptions, ServiceScenario, ServiceScenarioOptions, Step,
} from 'clew/scenario';
