/**
 * `clew/scenario`: a scripted test in the simulator. The seed decides all randomness. There are no random clients and
 * no random faults, and time passes only while the scenario waits. A failed assertion ends the scenario with a
 * ScenarioError that has the assertion, the time, and the transcript so far. So does a node that throws, a violated
 * invariant, or a final history that violates the system's guarantee.
 *
 * @example
 * const { transcript } = await scenario({ system: raft, nodes: 3 }, async (t) => {
 *   const old = await t.leader();
 *   await t.write('x', 1).isAcknowledged();
 *   t.isolate(old);
 *   await t.leaderOtherThan(old);
 *   await t.read('x').returns(1);
 * });
 */

import '../core/require-node.mjs';
import { play, type Played } from '../search/scenario/play.ts';
import type {
  AnyScenarioOptions,
  ScenarioOptions,
  ServiceScenarioOptions,
} from '../search/scenario/scenario-options.ts';
import type { OwnClient } from '../search/scenario/own-calls.ts';
import type { Scenario } from '../search/scenario/script.ts';
import type { DefinedSystem } from '../definitions/define.ts';
import { settingsWatcher } from '../core/inputs/setting-reads.ts';
import { checkArguments, checking } from '../core/inputs/check.ts';
import { raftDisk as plainRaftDisk } from '../search/scenario/raft-disk.ts';

export type { Outcome } from '../search/scenario/attempt.ts';
export type { Asking, ScenarioClient } from '../search/scenario/client-api.ts';
export type { OwnCall, OwnClient } from '../search/scenario/own-calls.ts';
export type { Duration } from '../search/scenario/duration.ts';
export { ScenarioError } from '../search/scenario/statements.ts';
export type {
  ClientOperation,
  Dialect,
  Holding,
  Holdings,
  HoldingsIdiom,
  LogView,
  MessageSummary,
  NodeView,
  ObservedNode,
} from '../definitions/protocol.ts';
export { plain as plainIdiom } from '../store/transcript/idiom.ts';
export type { RaftDisk } from '../search/scenario/raft-disk.ts';
export const raftDisk = checking('raftDisk', plainRaftDisk);
export type { HeldMessages, MessageRule } from '../search/scenario/message-rules.ts';
export type { ScenarioNode } from '../search/scenario/scenario-node.ts';
export type { ScenarioOperation } from '../search/scenario/scenario-operation.ts';
export {
  calmWorld,
  type ScenarioIdiom as Idiom,
  type ScenarioOptions,
  type ServiceScenarioOptions,
} from '../search/scenario/scenario-options.ts';
export type { Played } from '../search/scenario/play.ts';
export type { HeldCall } from '../search/scenario/held-calls.ts';
export type { InflictedFault, MessageChoice, Scenario } from '../search/scenario/script.ts';
export type { Step } from '../cluster/steps.ts';
export type { NodeChoice, NodeChoices } from '../search/scenario/context.ts';

/** The `t` of a scenario for a service with `operations`: its clients have those operations as methods. */
export type ServiceScenario<Model> = Omit<Scenario, 'client'> & { client(name: string): OwnClient<Model> };

/** Plays a scenario for a server or a service, which runs unchanged on simulated machines. */
export async function scenario<Model = object>(
  options: ServiceScenarioOptions & { readonly system: DefinedSystem<Model> },
  body: (t: ServiceScenario<Model>) => Promise<void>,
): Promise<Played>;
/**
 * Plays a scenario: starts all nodes, runs `body`, and checks the history. The same options and body give the same
 * transcript and hash. Rejects with a ScenarioError if an assertion fails, and with a UsageError for invalid options or
 * calls.
 */
export async function scenario(
  options: ScenarioOptions | ServiceScenarioOptions,
  body: (t: Scenario) => Promise<void>,
): Promise<Played>;
export async function scenario(options: AnyScenarioOptions, body: (t: never) => Promise<void>): Promise<Played> {
  const watchSettings = <Settings extends object>(settings: Settings) => settingsWatcher(options.system.name)(settings);
  return play(...checkArguments('scenario', [options, body as (t: Scenario) => Promise<void>], { watchSettings }));
}
