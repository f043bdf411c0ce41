/** The client of a server that has replicated data types (docs/reference/data-types.md). */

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
