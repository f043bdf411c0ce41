/** In the client process: opens the user's clients, and calls their methods. Every operation of every workload goes through `invoke`. */

import type { ServerNode } from '../../definitions/server-node.ts';
import type { ServerClient, ServerSystem } from '../../definitions/server.ts';
import type { SqlStatement } from '../../definitions/sql-statement.ts';
import { settingsOfWorkload, type ClientParts, type WorkloadClient } from '../../definitions/workload-client.ts';
import { warnOnce } from '../../core/inputs/warnings.ts';
import { ownValuesOf } from '../../definitions/own-parts.ts';
import type { Json } from '../../definitions/protocol.ts';
import { isObject } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { asksItself, ClientMistake, isBug, isMistake, reasonOf } from './answers.ts';
import { FeedStreams } from './feed-streams.ts';
import { offeredMethods, watchLookups } from './method-use.ts';
import {
  unclearOutcome,
  argumentsOf,
  clientMethod,
  declaredMethod,
  doubtAbout,
  lacksResult,
  mistakeIn,
} from './methods.ts';

export interface Invocation {
  /** The name that the caller has chosen for the client. */
  readonly client: string;
  readonly f: string;
  readonly key: string;
  readonly value: Json;
}

/** The result of an `invoke`. */
export type Invoked = {
  readonly value: Json;
  /** Null if the client's own node responded. */
  readonly host: string | null;
  /** The history gets the operation's argument in place of `value`. */
  readonly lacksResult?: boolean;
  /** The call was a read of a key's state, which has returned something or undefined. */
  readonly read?: 'value' | 'nothing';
  /** The method has refused by returning false. */
  readonly refusal?: string;
  /** What is certainly wrong with the client. */
  readonly mistake?: string;
  /** The message of a programming error that the method threw. */
  readonly bug?: string;
  /** The message of a `Refused`, if the client can say which server has refused. Otherwise the call throws it. */
  readonly refused?: string;
  /** The message of an `Aborted`. */
  readonly aborted?: string;
  readonly statements?: readonly SqlStatement[];
};

/** The names of a client's methods. */
export interface ClientMethods {
  readonly methods: readonly string[];
  /** Without hooks and helpers. */
  readonly offered: readonly string[];
}

/** The methods, or the bug that keeps `client` from creating a client. */
export type Inspected = ClientMethods | { readonly bug: string };

const owners = ['workload', 'definition'] as const;
type Owner = (typeof owners)[number];

/** What one thread of the run talks to: a client of the definition, and one of the workload. Either may be empty. */
interface OpenClient extends Readonly<Record<Owner, ServerClient>> {
  /** Whose method was called last. */
  last: Owner;
}

type AnyMethod = (...given: readonly unknown[]) => unknown;

/** These belong to the client that serves `read`. Unlike operations, they take the same arguments at either client. */
const sessionHooks = ['resumeSession', 'sessionToken'];

const nothing = { value: null, host: null };

export class OpenClients {
  readonly #system: ServerSystem;
  readonly #workload: ClientParts | undefined;
  /** The operations that the workload declares. */
  readonly #declared: readonly string[];
  readonly #replacesClient: boolean;
  readonly #feeds: FeedStreams | null;
  readonly #open = new Map<string, OpenClient>();
  /** Gets the name of each method that Clew or a client calls. */
  readonly #used: Set<string>;
  #offered: readonly string[] = [];

  constructor(
    system: ServerSystem,
    about: WorkloadClient | undefined,
    workload: ClientParts | undefined,
    used: Set<string>,
  ) {
    this.#used = used;
    this.#system = system;
    this.#workload = workload;
    this.#declared = about?.operations ?? [];
    this.#replacesClient = about?.replacesClient === true;
    this.#feeds = [...system.workloads, about?.extended].includes('feed') ? new FeedStreams() : null;
  }

  /** Resolves to whether the client records its SQL statements. */
  async open(name: string, node: ServerNode): Promise<boolean> {
    const client = await this.#connect(node, this.#feeds);
    this.#open.set(name, client);
    for (const owner of owners) watchLookups(client[owner], this.#offered, this.#used);
    return owners.some((owner) => this.#hookOf(client, owner, 'takeStatements') !== undefined);
  }

  async close(name: string): Promise<void> {
    const client = this.#open.get(name);
    this.#open.delete(name);
    if (client !== undefined) await this.#release(client);
  }

  /** Opens and closes a client. */
  async inspect(node: ServerNode): Promise<Inspected> {
    try {
      const client = await this.#connect(node, null);
      const names = [...methodNames(client.definition), ...methodNames(client.workload)];
      const methods = names.filter((name) => methodOf(client[this.#ownerOf(client, name)], name) !== undefined);
      const offered = owners.flatMap((owner) =>
        offeredMethods(
          client[owner],
          methods.filter((name) => methodOf(client[owner], name) !== undefined),
        ),
      );
      this.#offered = [...new Set(offered)];
      await this.#release(client);
      return { methods, offered: this.#offered };
    } catch (thrown) {
      if (!isBug(thrown) && !isMistake(thrown)) throw thrown;
      return { bug: reasonOf(thrown) };
    }
  }

  /** The SQL statements of the last call. */
  statementsOf(name: string): readonly SqlStatement[] | undefined {
    const client = this.#open.get(name);
    return client && (this.#hookOf(client, client.last, 'takeStatements')?.() as readonly SqlStatement[] | undefined);
  }

  async invoke({ client: name, f, key, value }: Invocation): Promise<Invoked> {
    const client = this.#open.get(name);
    if (client === undefined) throw new Error('the client was closed');
    const isDeclared = this.#declared.includes(f);
    const owner = this.#ownerOf(client, f);
    if (f === 'sessionToken' && !isDeclared && owner !== client.last)
      return {
        ...nothing,
        mistake: `a session has one token, so the workload's client needs all of its operations or none`,
      };
    client.last = owner;

    const stream = methodOf(this.#feeds?.callsOf(client[owner]) ?? {}, f);
    const own = stream ?? methodOf(client[owner], f);
    const isOwnCopy = f === 'final' && !isDeclared;
    const call = own ?? (isOwnCopy ? methodOf(client[owner], 'read') : undefined);
    if (call === undefined)
      return { ...nothing, mistake: `the workload calls "${f}", but the clients have no such method` };

    this.#used.add(stream === undefined ? f : 'watch');
    const method = isDeclared ? declaredMethod(f, owner) : clientMethod(f);
    const takesRecord = owner === 'workload' && stream === undefined && (isDeclared || !sessionHooks.includes(f));
    const misfit = takesRecord ? wrongParameters(client.workload, f) : null;
    if (misfit !== null) return { ...nothing, mistake: misfit };
    const given = takesRecord
      ? [{ key, input: value }]
      : argumentsOf(method, key, value, this.#system.dataTypes !== undefined);
    // `final` reads at the client's own node. A client in another language responds to `host` as to any method.
    const askHost = async (): Promise<string | null> => {
      const host = isOwnCopy && own !== undefined ? null : await this.#hookOf(client, owner, 'host')?.();
      return typeof host === 'string' ? host : null;
    };
    // The failure of a call says more than one of `host`.
    const hostOfFailure = () => askHost().catch(() => null);
    let answer: unknown;
    try {
      answer = await call(...given);
    } catch (thrown) {
      const reason = reasonOf(thrown);
      if (thrown instanceof Error && 'replacesClient' in thrown)
        return { value: null, host: await hostOfFailure(), aborted: reason, statements: this.statementsOf(name) ?? [] };
      if (isMistake(thrown)) return { ...nothing, mistake: reason };
      if (isBug(thrown) || asksItself(reason)) return { ...nothing, bug: reason };
      const host = isObject(thrown) && thrown['isRefused'] === true ? await hostOfFailure() : null;
      if (host === null) throw thrown;
      return { value: null, host, refused: reason, ...omitUndefined({ statements: this.statementsOf(name) }) };
    }
    const mistake = mistakeIn(method, answer);
    if (mistake !== null) return { ...nothing, mistake: `"${f}" returned ${mistake}` };
    const unclear = unclearOutcome(method, answer);
    if (unclear !== null) throw new Error(`the client's "${f}" returned ${unclear}`);
    const doubt = doubtAbout(method, answer);
    if (doubt !== null) warnOnce(`the client's "${f}" returned ${doubt}`, `client ${f}`);
    return {
      value: (answer ?? null) as Json,
      host: await askHost(),
      ...(lacksResult(method, answer) && { lacksResult: true }),
      ...(method.result === 'state' && { read: answer === undefined ? 'nothing' : 'value' }),
      ...omitUndefined({
        refusal: answer === false ? method.falseMeans : undefined,
        statements: this.statementsOf(name),
      }),
    };
  }

  /** The workload's client serves each operation for which it has a method, and the definition's the others. */
  #ownerOf({ workload }: OpenClient, f: string): Owner {
    const isHook = !this.#declared.includes(f) && (f === 'final' || sessionHooks.includes(f));
    const serving = isHook ? 'read' : f.startsWith('feed:') ? 'watch' : f;
    return methodOf(workload, serving) === undefined ? 'definition' : 'workload';
  }

  /** A workload may have an operation with the name of a hook, such as `close`. */
  #hookOf(client: OpenClient, owner: Owner, name: string): AnyMethod | undefined {
    return owner === 'workload' && this.#declared.includes(name) ? undefined : methodOf(client[owner], name);
  }

  async #connect(node: ServerNode, feeds: FeedStreams | null): Promise<OpenClient> {
    const connect = (create: () => unknown) => {
      const created = async () => ((await create()) ?? {}) as ServerClient;
      return feeds?.open(created) ?? created();
    };
    const definition = this.#replacesClient ? {} : await connect(() => this.#system.client(node));
    const workload = this.#workload;
    if (workload?.client === undefined) return { definition, workload: {}, last: 'definition' };
    try {
      const own = await connect(() => workload.client?.(node, settingsOfWorkload(workload.settings, node.settings)));
      const missing = this.#declared.find((operation) => methodOf(own, operation) === undefined);
      if (missing !== undefined)
        throw new ClientMistake(`the client of the workload ${workload.name} has no method "${missing}"`);
      return { definition, workload: own, last: 'definition' };
    } catch (thrown) {
      await definition.close?.();
      throw thrown;
    }
  }

  async #release(client: OpenClient): Promise<void> {
    for (const owner of owners) {
      this.#feeds?.close(client[owner]);
      await this.#hookOf(client, owner, 'close')?.();
    }
  }
}

/** The run's workload as the client process has loaded it. Undefined unless it has a client, a setup or a teardown. */
export function clientPartsOf(system: object, about?: WorkloadClient, exported?: ClientParts): ClientParts | undefined {
  if (about?.hasParts !== true) return undefined;
  const parts = exported ?? ownValuesOf(system).workloads.find(({ name }) => name === about.name);
  if (parts === undefined)
    throw new ClientMistake(`the definition has no workload ${about.name} when the clients load it`);
  return parts;
}

/** The method would get the whole record as its key, and nothing as its value, so a correct server would seem to lose data. */
function wrongParameters(client: object, f: string): string | null {
  const method: unknown = Reflect.get(client, f);
  if (typeof method !== 'function' || method.length < 2) return null;
  return `"${f}" of the workload's client takes ${method.length} arguments, but Clew passes one object: write "${f}({ key, input })". Only a definition's client gets the key and the value as two arguments`;
}

/** Undefined unless the client has a method of that name, apart from those of every object. */
function methodOf(client: object, name: string): AnyMethod | undefined {
  const method: unknown = Reflect.get(client, name);
  if (typeof method !== 'function' || method === Reflect.get(Object.prototype, name)) return undefined;
  return (...given) => Reflect.apply(method, client, given) as unknown;
}

/** Also those of its class. */
function methodNames(client: object): readonly string[] {
  const names = new Set<string>();
  for (let level: object | null = client; level !== null && level !== Object.prototype;) {
    for (const name of Object.getOwnPropertyNames(level)) names.add(name);
    level = Object.getPrototypeOf(level) as object | null;
  }
  return [...names].filter((name) => name !== 'constructor');
}
