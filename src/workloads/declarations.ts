/** What a workload says about each of its operations. */

/** Whether an operation reads or updates, and how a working system refuses it. */
export interface OperationDeclaration {
  /** A `read` changes nothing, so Clew may repeat it, and its unknown outcome counts as a failure. */
  readonly kind: 'read' | 'update';
  /** The errors with which a working system refuses it. An update that has some may be refused every time. */
  readonly refusals?: readonly string[];
  /** @internal The history has the argument in place of what the client returned. */
  readonly ignoresResult?: boolean;
  /** @internal A call that names a node goes to the client's method `final`. */
  readonly readsOwnCopy?: boolean;
}

export type OperationDeclarations = Readonly<Record<string, OperationDeclaration>>;

export const declarationOf = (
  declared: OperationDeclarations | undefined,
  f: string,
): OperationDeclaration | undefined => (declared !== undefined && Object.hasOwn(declared, f) ? declared[f] : undefined);

/** The method `read` of a `ServerClient`. */
export const plainRead: OperationDeclaration = { kind: 'read', readsOwnCopy: true };
/** A method of a `ServerClient` that may return whatever its driver does. */
export const plainUpdate: OperationDeclaration = { kind: 'update', ignoresResult: true };

/** For a workload that declares nothing. */
export const plainDeclarations: OperationDeclarations = { read: plainRead };
