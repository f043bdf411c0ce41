/** The faults that a definition of servers gives as an administrator's command lines or requests. */

import type { ServerNode } from './server-node.ts';

/** Thrown by a `request`, or by the `start` of a `commandFault`, that has found the system to be wrong. The run is invalid. */
export class Violation extends Error {
  override readonly name = 'Violation';
  /** Clew recognises the error by this field, since your module may have another copy of this class. */
  readonly isViolation = true;
}

export const isViolation = (thrown: unknown): thrown is Violation =>
  (thrown as Partial<Violation> | null | undefined)?.isViolation === true;

type Place = Pick<ServerNode, 'name' | 'host' | 'directory'>;

/**
 * The node that the fault hits, and all nodes.
 * @interface
 */
export type FaultedNode = Place & { readonly nodes: readonly Place[] };

/**
 * An entry of `faultCommands`. A command is a program and its arguments; no shell. It runs on the node, or with
 * `--cluster existing` where Clew runs.
 */
export interface FaultCommands {
  /** What the action does, for the report. */
  readonly description?: string;
  /** Whom it hits; by default one node or the leader. */
  readonly shapes?: readonly ('one' | 'minority' | 'majority' | 'all' | 'leader')[];
  /** Afterwards a majority of the nodes may be no quorum, as when it removes a member. Later outages do not count against `majority-progress`. */
  readonly changesQuorum?: boolean;
  /**
   * The commands kill, pause or cut off their node, and `stop` returns when it is back. `majority-progress` is then checked
   * under this fault, also with `--cluster existing`.
   */
  readonly actsAs?: 'kill' | 'pause' | 'partition';
  /** The command that begins the fault. It has to end within 30 s. */
  readonly start: (node: FaultedNode) => readonly string[];
  /**
   * Gets what `start` has printed, whatever its exit code, or the text that `request` has returned. Return a sentence that
   * says what is wrong, which makes the run invalid, or return nothing.
   */
  readonly check?: (output: string) => string | undefined;
  /** The command that ends the fault. It also runs if `start` has failed, and if Clew dies. */
  readonly stop?: (node: FaultedNode) => readonly string[];
}

/** An action that needs no tool on the node: a function, which runs where the clients do. */
export interface FaultRequest extends Omit<FaultCommands, 'start'> {
  /**
   * Asks the node for the action, within 30 s. A text that it returns is recorded as the fault's effect; a sentence needs a
   * `check`, since it may describe a problem. If it throws a `Violation`, the run is invalid. After any other error the
   * action counts as refused, and the verdict shows the error.
   */
  readonly request: (node: ServerNode) => Promise<unknown>;
}

export interface HasFaultCommands {
  /**
   * An administrator's actions, such as a snapshot or a transfer of leadership, as faults with these names.
   * @defaultValue none
   * @see docs/reference/definitions.md#faults-as-commands
   */
  readonly faultCommands?: Readonly<Record<string, FaultCommands | FaultRequest>>;
}

/** An entry of `faultCommands`, which has either `start` or `request`. */
export type FaultAction = Partial<FaultCommands & FaultRequest>;

export const faultActionsOf = ({ faultCommands = {} }: HasFaultCommands): Readonly<Record<string, FaultAction>> =>
  faultCommands;
