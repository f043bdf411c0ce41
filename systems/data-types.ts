/** How a system states its replicated data types, and the client of a server that has them (docs/reference/data-types.md). */

/** With `converges`, the replicas only have to be equal in the end. A system that offers several rules lists them. */
type Rules<Rule extends string> = Rule | 'converges' | readonly (Rule | 'converges')[];

/** For each type, the rule that decides between concurrent updates. */
export interface DataTypes {
  readonly counter?: Rules<'grow-only' | 'sum'>;
  readonly set?: Rules<'grow-only' | 'two-phase' | 'add-wins' | 'remove-wins' | 'last-write-wins'>;
  readonly register?: Rules<'last-write-wins' | 'multi-value'>;
  readonly map?: Rules<'put-wins' | 'remove-wins' | 'last-write-wins'>;
  readonly list?: Rules<'keeps-order'>;
}

/** The methods for `dataTypes`, besides `read`, `write`, `add` and `increment` of `ServerClient`. Each acts on its node's own replica. */
export interface DataTypeClient {
  put?(key: string, field: string, value: number, id: number): Promise<unknown>;
  /** Removes an element of a set, or a field of a map. Returns false if the replica does not have it. */
  remove?(key: string, name: string, id: number): Promise<unknown>;
  /** Inserts into a list; at its end if it is too short. */
  insert?(key: string, index: number, element: string, id: number): Promise<unknown>;
  /** Returns the element that it has removed from a list, or false if the list is too short. */
  delete?(key: string, index: number, id: number): Promise<unknown>;
  /** Once this has resolved, the replica neither sends nor receives updates until `goOnline` or a restart. */
  goOffline?(): Promise<unknown>;
  /** It need not wait for the synchronization. Both methods may be called twice in a row. */
  goOnline?(): Promise<unknown>;
}
