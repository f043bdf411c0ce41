/**
 * `defineWorkload` and its types. The client process loads a workload too, so this file imports no checker.
 * `from-definition.ts` makes the `Workload` that runs.
 */

import type { impossible, Model } from '../../checkers/models/model.ts';
import type { Checker, Verdict } from '../../checkers/verdict.ts';
import type { NodeId, Settings } from '../definitions/protocol.ts';
import type { ServerNode } from '../definitions/server-node.ts';
import type { ServerClient } from '../definitions/server.ts';
import type { Json } from '../core/json.ts';
import type { CallFields, CallOutcome } from '../history/call.ts';
import type { History } from '../history/operation.ts';
import type { OperationDeclaration } from './declarations.ts';
import type { Generator } from './generator/generator.ts';
import type { GeneratorLike, Template } from './generator/lift.ts';
import type { InheritedOperations, InheritedMethods } from './inherited.ts';

/** An operation with the types of its argument and its result, which both have to be JSON. `read` and `update` make one. */
export interface TypedOperation<Input = unknown, Output = unknown> extends Pick<
  OperationDeclaration,
  'kind' | 'refusals'
> {
  /** Only for the compiler. */
  readonly types?: { readonly input: Input; readonly output: Output };
}

/** The argument of `read` and `update`. */
export type OperationOptions = Pick<OperationDeclaration, 'refusals'>;

/** Declares an operation that changes nothing: `read<null, number>()`. */
export const read = <Input = null, Output = null>(options: OperationOptions = {}): TypedOperation<Input, Output> => ({
  ...options,
  kind: 'read',
});

/** Declares an operation that may change data. Without a result, the history repeats its argument. */
export const update = <Input = null, Output = void>(options: OperationOptions = {}): TypedOperation<Input, Output> => ({
  ...options,
  kind: 'update',
});

/** The operations of a workload, by name. */
export type Operations = Readonly<Record<string, TypedOperation>>;

/** @inline */
type InputOf<One extends TypedOperation> = NonNullable<One['types']>['input'];
/** @inline */
type OutputOf<One extends TypedOperation> = NonNullable<One['types']>['output'];

/** A call of one of these operations, as checkers and `stateful` get it. Its `f` and `outcome` narrow its other fields. */
export type Call<Declared extends Operations> = {
  [Name in keyof Declared & string]: CallFields & {
    readonly f: Name;
    readonly input: InputOf<Declared[Name]>;
  } & CallOutcome<OutputOf<Declared[Name]>>;
}[keyof Declared & string];

/** A call as a model gets it. Its outcome is `fail` only after `Refused('mismatch')`: a model sees no other refusal. */
export type ModelCall<Declared extends Operations> = {
  [Name in keyof Declared & string]: Pick<CallFields, 'key' | 'process'> & {
    readonly f: Name;
    readonly input: InputOf<Declared[Name]>;
  } & (
      | { readonly outcome: 'ok'; readonly output: OutputOf<Declared[Name]> }
      | { readonly outcome: 'fail' | 'info'; readonly output: null }
    );
}[keyof Declared & string];

/** For each operation, a function that makes one call for a generator: `call.write({ key: 'x', input: 3 })`. */
export type CallTemplates<Declared extends Operations> = {
  readonly [Name in keyof Declared]: null extends InputOf<Declared[Name]>
    ? (call?: { readonly key?: string; readonly input?: InputOf<Declared[Name]> }) => Template
    : (call: { readonly key?: string; readonly input: InputOf<Declared[Name]> }) => Template;
};

/**
 * A client of one node, with a method for each operation. If a method returns, the call has happened. If it throws a
 * `Refused`, it has not. After any other error the outcome is unknown, and Clew opens a new client. `key` is empty for a
 * call without one.
 */
export type ClientOf<Declared extends Operations> = {
  readonly [Name in keyof Declared]: (call: {
    readonly key: string;
    readonly input: InputOf<Declared[Name]>;
  }) => Promise<OutputOf<Declared[Name]>>;
} & Omit<ClientHooks, keyof Declared>;

/** The optional methods of a workload's client. They mean what they do in a `ServerClient`, unless an operation has their name. */
export interface ClientHooks extends Pick<
  ServerClient,
  'resumeSession' | 'sessionToken' | 'host' | 'takeStatements' | 'close'
> {
  /** Reads this node's own copy, if `read` may ask another node. */
  final?(call: { readonly key: string }): Promise<unknown>;
}

/**
 * Without `operations`, `Declared` has any name.
 * @inline
 */
type OnlyNamed<Declared extends Operations> = string extends keyof Declared ? None : Declared;

/**
 * The client of a workload that extends `Base`, which is `string` if it extends none.
 * @inline
 */
type ClientWith<Declared extends Operations, Base extends string> = string extends Base
  ? ClientOf<Declared>
  : ClientOf<OnlyNamed<Declared>> &
      (Base extends keyof InheritedOperations
        ? InheritedMethods<InheritedOperations[Base]>
        : | Readonly<Record<string, (call: { readonly key: string; readonly input: Json }) => unknown>>
          | OtherMethods<Declared>);

/**
 * A declared operation has types of its own, which the other methods can't be held to.
 * @inline
 */
type OtherMethods<Declared extends Operations> = string extends keyof Declared ? never : object;

/**
 * The operations whose calls a model gets.
 * @inline
 */
type SeenBy<Declared extends Operations, Base extends string, SeesInherited extends boolean> = string extends Base
  ? Declared
  : string extends keyof Declared
    ? OperationsOf<Base>
    : SeesInherited extends true
      ? Declared & OperationsOf<Base>
      : Declared;

/** @inline */
type OperationsOf<Base extends string> = Base extends keyof InheritedOperations
  ? InheritedOperations[Base]
  : Operations;

/** What the generators of a workload know about the run. */
export interface GeneratorOptions<Declared extends Operations, Own> {
  /** Makes the calls. */
  readonly call: CallTemplates<Declared>;
  /** The nodes that have clients. Thread t is bound to node t modulo their number. */
  readonly nodes: readonly NodeId[];
  /** The number of client threads. */
  readonly concurrency: number;
  /** The workload's settings. */
  readonly settings: Own;
  /** The generator of the workload that this one extends, for the same phase. Without one, it is empty. */
  readonly base: Generator;
}

/** A violation that a checker has found. */
export interface WrongCall {
  /** What is wrong, in one sentence. */
  readonly reason: string;
  /** The call with the wrong result. */
  readonly call: Pick<CallFields, 'index'>;
  /** The calls that prove it. */
  readonly others?: readonly Pick<CallFields, 'index'>[];
}

/** A fault of a run. */
export interface FaultSpan {
  /** Such as `kill`, or the name of a fault command. A minimal run has what your own fault did, such as a `kill`, in its place. */
  readonly name: string;
  /** When it was requested, in ns since the test started. */
  readonly start: number;
  /** When it was over. Infinite if it lasted until the end. */
  readonly end: number;
}

/** What a checker gets besides its calls. */
export interface CheckedRun<Own> {
  /** With the calls of the workload that this one extends. */
  readonly allCalls: readonly Call<Operations>[];
  /** In the order in which they began. */
  readonly faults: readonly FaultSpan[];
  /** The history as it is stored. */
  readonly history: History;
  /** The workload's settings. */
  readonly settings: Own;
}

/** Gets the calls of the declared operations in the order of their invocations, and returns the violations, or a whole verdict. */
export type CallChecker<Declared extends Operations, Own> = (
  calls: readonly Call<Declared>[],
  run: CheckedRun<Own>,
) => readonly WrongCall[] | Verdict;

/** A sequential specification, against which the history has to be linearizable. */
export interface TypedModel<Declared extends Operations, State> extends Pick<
  Model<State>,
  'init' | 'key' | 'equal' | 'hash' | 'describe' | 'unordered'
> {
  /** The state after the call, or `impossible`. It must not change its arguments. */
  step(state: NoInfer<State>, call: ModelCall<Declared>): NoInfer<State> | typeof impossible;
  /** Calls of different parts don't affect each other. `byKey` makes each key a part. */
  partition?(call: ModelCall<Declared>): string | null;
}

/** A default of `false` would otherwise have the type `false`. */
type Widened<Own> = { readonly [Name in keyof Own]: Own[Name] extends boolean ? boolean : Own[Name] };

/**
 * The argument of `defineWorkload`.
 * @see docs/guides/jepsen.md
 */
export interface WorkloadDefinition<
  Declared extends Operations = Operations,
  Own = Settings,
  State = unknown,
  Base extends string = string,
  SeesInherited extends boolean = boolean,
> {
  /** Its name for `--workload`, and in reports. */
  readonly name: string;
  /** What it does, in one line. */
  readonly description?: string;
  /** The operations, by name. A name has no meaning for Clew. */
  readonly operations?: Declared;
  /**
   * The name of a bundled workload, whose generators, checkers and operations this one inherits.
   * Those checkers don't see the calls of `operations`, which must therefore leave its data alone.
   */
  readonly extends?: Base;
  /**
   * With it, the history is also checked against the `consistency` of the system's definition. Those checkers expect the
   * names and values of the bundled workloads for such data.
   */
  readonly operatesOn?: 'registers' | 'collections' | 'queues' | 'transactions';
  /** The names that `--set` takes for it, with their defaults. */
  readonly settings?: Own;
  /** The fewest client threads with which its generators work on this many nodes. */
  minConcurrency?(nodes: number): number;
  /**
   * Makes a client of a server. It serves each operation for which it has a method, inherited ones too. The other calls go
   * to the definition's client, or to a protocol as requests.
   */
  client?(
    node: ServerNode,
    settings: NoInfer<Widened<Own>>,
  ): NoInfer<ClientWith<Declared, Base>> | Promise<NoInfer<ClientWith<Declared, Base>>>;
  /** Called once, after the `setup` of a server's definition. */
  setup?(nodes: readonly ServerNode[], settings: NoInfer<Widened<Own>>): Promise<unknown>;
  /**
   * Removes what `setup` has made. It is called after the last check of a run, unless the run was stopped under a fault or
   * by Ctrl-C. With `--cluster existing` it is also called before `setup`, where its errors are ignored.
   */
  teardown?(nodes: readonly ServerNode[], settings: NoInfer<Widened<Own>>): Promise<unknown>;
  /** Returns an endless generator. Clew decides how fast its calls come, and when they end. */
  generator?(options: GeneratorOptions<NoInfer<Declared>, NoInfer<Widened<Own>>>): GeneratorLike;
  /** The calls after healing, which show what has survived. `keys` are all that were used. A read that fails is retried. */
  finalGenerator?(
    options: GeneratorOptions<NoInfer<Declared>, NoInfer<Widened<Own>>>,
    keys: readonly string[],
  ): GeneratorLike;
  /**
   * Says that no call relies on an earlier one, and that the checkers accept any subset of the calls. Clew may then
   * leave calls out, and choose their nodes. `readOf` returns the call that reads a key.
   */
  readonly independentCalls?: {
    readOf(call: CallTemplates<NoInfer<Declared>>, key: string): Template | null;
  };
  /** The history has to be linearizable for it. It gets the calls of `operations`, or without those the inherited calls. */
  readonly model?: TypedModel<NoInfer<SeenBy<Declared, Base, SeesInherited>>, State>;
  /** The model gets the inherited calls as well as those of `operations`. */
  readonly modelSeesInherited?: SeesInherited;
  /** Further checks, by name. */
  readonly checkers?: Readonly<Record<string, CallChecker<NoInfer<Declared>, NoInfer<Widened<Own>>> | Checker>>;
}

/** A workload for the list `workloads` of a definition, or for a module that exports it as `workload`. */
export interface DefinedWorkload {
  /** Its name for `--workload`, and in reports. */
  readonly name: string;
}

/** No names, so that any name is a compile error. */
// oxlint-disable-next-line typescript/no-generated-empty-object-type -- it is meant to be empty
type None = Record<never, never>;

/** Shared by all copies of Clew. */
const isDefinition = Symbol.for('clew.workload');

/** Defines what clients do, and how their history is checked. The types of `operations` link the generators, the client and the checkers. */
export function defineWorkload<
  Declared extends Operations = Operations,
  Own extends Settings = None,
  State = unknown,
  Base extends string = string,
  SeesInherited extends boolean = false,
>(definition: WorkloadDefinition<Declared, Own, State, Base, SeesInherited>): DefinedWorkload {
  return { ...definition, [isDefinition]: true } as DefinedWorkload;
}

export const isWorkloadDefinition = (value: unknown): value is WorkloadDefinition =>
  typeof value === 'object' && value !== null && isDefinition in value;
