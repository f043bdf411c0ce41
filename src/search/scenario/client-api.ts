/** The client API of scenarios. */

import type { Json } from '../../definitions/protocol.ts';
import type { Duration } from './duration.ts';
import type { ScenarioOperation } from './scenario-operation.ts';
import type { NodeChoice } from './context.ts';

/** The operations of a client. The request is sent at once; time passes when you await an assertion about the operation. */
export interface Asking {
  read(key: string): ScenarioOperation;
  write(key: string, value: Json): ScenarioOperation;
  /** Sets `to` if the value is `from`. */
  cas(key: string, from: Json, to: Json): ScenarioOperation;
  append(key: string, value: Json): ScenarioOperation;
  /** Any other operation of the system. */
  ask(f: string, key?: string, value?: Json): ScenarioOperation;
}

/** A named client in a scripted test. */
export interface ScenarioClient extends Asking {
  readonly name: string;
  /** The same client, sending only to this node. A redirect counts as a refusal. */
  at(node: NodeChoice): ScenarioClient;
  /** The same client, with this timeout (default 1 s). */
  within(timeout: Duration): ScenarioClient;
}
