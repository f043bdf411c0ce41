/**
 * The types that contain invariants, as `clew` and `clew/system` export them. Programs may call an invariant and rely on
 * getting a sentence, so one that returns fields says so in a type argument.
 */

import type {
  ClusterState,
  Invariant as OwnInvariant,
  InvariantWatch as OwnInvariantWatch,
  Json,
  NodeId,
  Request,
  Response,
  Settings,
  System as OwnSystem,
  ViolationReport,
} from '../definitions/protocol.ts';

/**
 * Watches one run. `onEvent` and `onReply` are called after the handler has returned. They return a sentence that describes
 * a violation, or null. If `Report` is `ViolationReport`, they may also state the violation's subject in fields.
 */
export interface InvariantWatch<Report extends ViolationReport = never> extends OwnInvariantWatch {
  /** Something happened at `node`, its start included. */
  onEvent?(node: NodeId): Report | string | null;
  /** `node` has sent its final response. */
  onReply?(node: NodeId, request: Request, response: Response): Report | string | null;
}

/**
 * A condition on all nodes together, which no single node can assert. It must hold after every event, under all faults.
 * An `Invariant<State, ViolationReport>` may return fields in place of a sentence.
 */
export interface Invariant<
  State extends object = object,
  Report extends ViolationReport = never,
> extends OwnInvariant<State> {
  /** Returns the handlers that check one run. */
  watch(state: ClusterState<State>): InvariantWatch<Report>;
}

/**
 * A protocol under test: its guarantees, how to create a node, and its mutants.
 * The invariants of a `System<Message, ViolationReport>` may return fields in place of a sentence.
 */
export interface System<Message = Json, Report extends ViolationReport = never> extends OwnSystem<Message> {
  /**
   * Conditions on all nodes together, which must hold after every event.
   * @defaultValue none
   */
  readonly invariants?: readonly Invariant<object, Report>[];
  /**
   * For a system that runs on a protocol which `settings` choose: returns this system with the budget, invariants and
   * idiom for that protocol. It must be idempotent.
   * @defaultValue settings change none of these
   */
  under?(settings: Settings): System<Message, Report>;
}
