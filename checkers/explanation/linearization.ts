/** An order of operations with the model's states, as JSON. Operations are named by the indices of their invocations. */

export interface DescribedOperation {
  /** Null for an event that no client invoked, such as the expiry of a lease. */
  readonly operation: number | null;
  /** As the model describes it. */
  readonly text: string;
  /** It had not returned where the order ends, so it need not have taken effect. */
  readonly isOpen?: true;
}

export interface LinearizationStep extends DescribedOperation {
  /** The state after the operation, as the model describes it. */
  readonly state: string;
  /** Whether it differs from the state before. A shortened description may not show that. */
  readonly changes: boolean;
}

/** Consecutive steps of one valid order of a part (key). The order of an invalid part ends before its failure. */
export interface Linearization {
  readonly key: string | null;
  readonly valid: boolean;
  /** The number of steps in the whole order, and how many of them come before `steps`. */
  readonly total: number;
  readonly skipped: number;
  /** The state before the first of `steps`. */
  readonly start: string;
  readonly steps: readonly LinearizationStep[];
  /** The operation whose result no order allows. Absent if the part is valid, or the operation was not found in time. */
  readonly failed?: DescribedOperation;
  /** With `failed`: the last 20 operations that had not returned and are not in the order, and how many there are. */
  readonly pending: readonly DescribedOperation[];
  readonly pendingTotal: number;
}

/** A state shortly before a failure, and the operations after it. */
export interface FailureWindow {
  /** The operation that left the state. It returned before the failed one was invoked. Null for the initial state. */
  readonly after: DescribedOperation | null;
  /** States right after it, each in some valid order of the history before the failure. The first is `order.start`. */
  readonly states: readonly string[];
  /** Whether it is proven that no valid order has another state there. A single such state is known. */
  readonly statesComplete: boolean;
  /** How one valid order continues. From `order.start`, no order of the remaining operations allows the failed one. */
  readonly order: Linearization;
  /** The last earlier step of that order whose state allows the failed operation's result, as it does for a stale read. */
  readonly lastAllowed?: LinearizationStep;
  /** All of this is about the orders in which the timed-out calls stay within their bounds. */
  readonly isBounded?: true;
}

type Renumber = (index: number) => number;

const renumberedOperation = <One extends DescribedOperation>(one: One, at: Renumber): One =>
  one.operation === null ? one : { ...one, operation: at(one.operation) };

/** The same order with all history indices mapped through `at`. */
export const renumberedLinearization = (order: Linearization, at: Renumber): Linearization => ({
  ...order,
  steps: order.steps.map((step) => renumberedOperation(step, at)),
  pending: order.pending.map((one) => renumberedOperation(one, at)),
  ...(order.failed && { failed: renumberedOperation(order.failed, at) }),
});

export const renumberedWindow = (window: FailureWindow, at: Renumber): FailureWindow => ({
  ...window,
  after: window.after && renumberedOperation(window.after, at),
  order: renumberedLinearization(window.order, at),
  ...(window.lastAllowed && { lastAllowed: renumberedOperation(window.lastAllowed, at) }),
});
