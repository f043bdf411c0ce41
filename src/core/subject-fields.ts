/** The fields of a `ViolationSubject`, for the values of protocols or those of histories. */
export interface SubjectFields<Value> {
  /** The nodes at issue. The node at which an invariant or assertion fails always counts. */
  readonly nodes?: readonly string[];
  /** Keys of clients' requests. */
  readonly keys?: readonly string[];
  /** The values that are lost, wrong or in conflict. */
  readonly values?: readonly Value[];
  /** The elements that a wrong result lacks. */
  readonly missing?: readonly Value[];
  /** Positions that all nodes should fill alike, such as indexes of a log, as in `Holdings.places`. */
  readonly slots?: readonly (number | string)[];
  /** Terms, views, epochs or ballots. */
  readonly terms?: readonly number[];
  /**
   * Anything else, as `env.explain` names it, such as `lease`. A word with an id, such as `transaction 80`, also selects the
   * messages in which that field has that value.
   */
  readonly topics?: readonly string[];
  /** Clients, by the `session` of their requests. */
  readonly sessions?: readonly number[];
  /** For checkers: operations, by the indices of their invocations in the history. */
  readonly operations?: readonly number[];
}
