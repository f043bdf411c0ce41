/** Executes Redis commands one at a time. Handles transactions, blocked clients and busy scripts. */

import type { Client } from './client.ts';
import { Waiting, type Call, type Commands } from './command.ts';
import { Database } from './database.ts';
import { Endless } from './lua/work.ts';
import { Failure, lacks, ok, queued, WrongKind, type Reply } from './reply.ts';

import { checkSubcommand, isOfRightLength } from './subcommands.ts';

const databasesMax = 16;

/** Commands that are not queued in a transaction. */
const atOnce = new Set(['exec', 'discard', 'multi', 'watch', 'quit', 'reset']);
/** Commands that are allowed while a script is busy. */
const whileBusy = new Set('auth hello quit reset multi discard watch unwatch'.split(' '));
const whileSubscribed = new Set(['ping', 'quit', 'reset']);

/** Converts an exception to an error reply. A RangeError is a limit of JavaScript that the real Redis does not have. */
export function failureOf(thrown: unknown): Failure {
  if (thrown instanceof Failure) return thrown;
  if (thrown instanceof RangeError) return lacks(`room for this value (${thrown.message})`);
  throw thrown;
}

export interface Recorded {
  readonly database: number;
  readonly argv: readonly string[];
}

export interface EngineOptions {
  readonly nowMs: () => number;
  /** Receives commands that replay a change. The commands of one call are atomic. */
  readonly record: (commands: readonly Recorded[]) => void;
  /** Sets a timer. Returns a function that cancels it. */
  readonly after: (ms: number, action: () => void) => () => void;
}

export class Engine {
  readonly databases: readonly Database[];
  readonly clients = new Map<number, Client>();
  readonly commands = new Map<string, Commands[string]>();
  readonly #options: EngineOptions;
  /** The server's time during a command. */
  #nowMs = 0;
  #changes = 0;
  /** The keys that have changed since blocked clients were last retried. */
  #touched = new Set<string>();
  /** The commands that will replay the running command. */
  #recorded: Recorded[] = [];
  /** Deletions of the keys that it found expired. A restart with a different clock must not bring them back. */
  #expired: Recorded[] = [];
  /** Blocked clients, in the order in which they blocked. */
  readonly #waiting = new Map<Client, { readonly on: Waiting; readonly cancel: () => void }>();

  /** A script that never finishes. `#held` has the commands received since. */
  #endless: { readonly client: Client; readonly hasWritten: boolean; readonly script: string; isBusy: boolean } | null =
    null;
  #held: (readonly [Client, readonly string[]])[] = [];
  /** How long a script runs before other clients get BUSY errors, in ms. */
  busyAfterMs = 5000;

  constructor(options: EngineOptions) {
    this.#options = options;
    const miss = (dbKey: string): void => {
      for (const client of this.clients.values()) client.hasMissed ||= client.watched.has(dbKey);
    };
    const onChange = (key: string, { number }: Database, isWatched = true): void => {
      this.#changes++;
      this.#touched.add(`${number} ${key}`);
      if (isWatched) miss(`${number} ${key}`);
    };
    const onExpiry = (key: string, { number }: Database): void => {
      this.#expired.push({ database: number, argv: ['DEL', key] });
      miss(`${number} ${key}`);
    };
    const nowMs = (): number => this.#nowMs;
    this.databases = Array.from({ length: databasesMax }, (_, i) => new Database(i, nowMs, onChange, onExpiry));
  }
  add(commands: Commands): void {
    for (const [name, command] of Object.entries(commands)) this.commands.set(name, command);
  }

  get nowMs(): number {
    return this.#nowMs;
  }
  databaseOf({ database }: Client): Database {
    return this.databases[database] as Database;
  }

  /** Executes a client's command, and then those of any clients that it unblocks. */
  take(client: Client, argv: readonly string[]): void {
    const endless = this.#endless;
    if (endless !== null) {
      if (!endless.isBusy || client === endless.client) this.#held.push([client, argv]);
      else if (!this.#isKilled(client, argv)) this.#answer(client, argv);
      return;
    }
    if (this.#waiting.has(client) || client.queue.length > 0) client.queue.push(argv);
    else this.#answer(client, argv);
    this.#wake();
  }
  #answer(client: Client, argv: readonly string[]): void {
    this.#nowMs = this.#options.nowMs();
    const changes = this.#changes;
    let reply: Reply | Waiting;
    try {
      reply = this.#queuedOr(client, argv, () => this.#atomically(() => this.#run(client, argv, true)));
    } catch (thrown) {
      if (!(thrown instanceof Endless)) throw thrown;
      this.#hold(client, this.#changes > changes, thrown.message);
      return;
    }
    if (reply instanceof Waiting) this.#wait(client, reply);
    else client.answer(reply);
  }
  /**
   * Blocks the server for a script that never finishes, until it exits or the script is killed. No client can read the
   * script's changes meanwhile.
   */
  #hold(client: Client, hasWritten: boolean, script: string): void {
    const endless = { client, hasWritten, script, isBusy: false };
    this.#endless = endless;
    this.#options.after(this.busyAfterMs, () => {
      if (this.#endless !== endless) return;
      endless.isBusy = true;
      this.#release();
    });
  }
  #release(): void {
    for (const [client, argv] of this.#held.splice(0)) if (this.clients.has(client.id)) this.take(client, argv);
  }
  /** Handles `SCRIPT KILL`. Returns whether the command has killed the script. */
  #isKilled(client: Client, argv: readonly string[]): boolean {
    const endless = this.#endless;
    const [name, what] = argv.map((arg) => arg.toLowerCase());
    if (endless === null || !endless.isBusy || endless.hasWritten || name !== 'script' || what !== 'kill') return false;
    this.#endless = null;
    client.answer(ok);
    endless.client.answer(new Failure(`ERR Script killed by user with SCRIPT KILL... ${endless.script}`));
    this.#release();
    return true;
  }
  #checkBusy(name: string, argv: readonly string[]): void {
    if (this.#endless === null || whileBusy.has(name)) return;
    const what = argv[1]?.toLowerCase();
    if (name === 'shutdown' && what === 'nosave') return;
    if (name === 'script' && what === 'kill')
      throw new Failure(
        'UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.',
      );
    throw new Failure('BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.');
  }
  /** In a transaction, commands are only validated and queued. */
  #queuedOr(client: Client, argv: readonly string[], run: () => Reply | Waiting): Reply | Waiting {
    const { transaction } = client;
    const name = argv[0]?.toLowerCase() ?? '';
    try {
      this.#checkBusy(name, argv);
      if (transaction === null || atOnce.has(name)) return run();
      this.#find(argv);
      transaction.commands.push(argv);
      return queued;
    } catch (thrown) {
      const failure = failureOf(thrown);
      if (transaction !== null && !atOnce.has(name)) transaction.isBroken = true;
      return failure;
    }
  }
  #find(argv: readonly string[]): Commands[string] {
    const [name = '', ...rest] = argv;
    const command = this.commands.get(name.toLowerCase());
    if (command === undefined) {
      const given = rest.slice(0, 20).map((arg) => `'${arg.slice(0, 128)}' `);
      throw new Failure(`ERR unknown command '${name.slice(0, 128)}', with args beginning with: ${given.join('')}`);
    }
    if (!isOfRightLength(command[0], argv))
      throw new Failure(`ERR wrong number of arguments for '${name.toLowerCase()}' command`);
    checkSubcommand(argv);
    return command;
  }

  /** Runs one command of a transaction or a script, where it never blocks. Throws a `Failure`. */
  run(client: Client, argv: readonly string[]): Reply {
    return this.#run(client, argv, false) as Reply;
  }
  #run(client: Client, argv: readonly string[], mayWait: boolean): Reply | Waiting {
    const [, run] = this.#find(argv);
    const name = argv[0]?.toLowerCase() ?? '';
    if (
      client.protocol === 2 &&
      client.subscriptions > 0 &&
      !whileSubscribed.has(name) &&
      !name.endsWith('subscribe')
    ) {
      const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context';
      throw new Failure(`ERR Can't execute '${name}': only ${allowed}`);
    }
    return this.#recording(client, argv, (log) => run(argv.slice(1), this.#call(client, mayWait, log)));
  }
  #call(client: Client, mayWait: boolean, log: Call['log']): Call {
    return { client, db: this.databaseOf(client), nowMs: this.#nowMs, mayWait, log };
  }
  /** If the command changes data, records it, or the commands that it logs in its place. */
  #recording<Value>({ database }: Client, argv: readonly string[] | null, work: (log: Call['log']) => Value): Value {
    const [changes, before] = [this.#changes, this.#recorded.length];
    const own: Recorded[] = [];
    const value = work((...logged) => void own.push({ database, argv: logged }));
    if (this.#changes === changes) return value;
    // The inner commands of a script or a transaction are recorded already.
    if (own.length > 0) this.#recorded.push(...own);
    else if (argv !== null && this.#recorded.length === before) this.#recorded.push({ database, argv });
    return value;
  }
  #atomically<Value>(work: () => Value): Value {
    let isDone = true;
    try {
      return work();
    } catch (thrown) {
      isDone = !(thrown instanceof Endless);
      throw thrown;
    } finally {
      const all = [...this.#expired, ...(isDone ? this.#recorded : [])];
      if (all.length > 0) this.#options.record(all);
      this.#expired = [];
      this.#recorded = [];
    }
  }

  #wait(client: Client, on: Waiting): void {
    const cancelTimer =
      on.forS === 0 ? () => undefined : this.#options.after(on.forS * 1000, () => this.#give(client, on.otherwise));
    this.#waiting.set(client, { on, cancel: cancelTimer });
  }
  /** Unblocks a client with its result, or with the reply for a timeout. */
  #give(client: Client, reply: Reply): void {
    this.#waiting.get(client)?.cancel();
    this.#waiting.delete(client);
    client.answer(reply);
    while (!this.#waiting.has(client) && client.queue.length > 0) this.#answer(client, client.queue.shift() ?? []);
  }
  /** Retries blocked clients until none makes progress: serving one may unblock another. */
  #wake(): void {
    while (this.#touched.size > 0) {
      const touched = this.#touched;
      this.#touched = new Set();
      for (const [client, { on }] of [...this.#waiting]) {
        const isOver = this.#waiting.get(client)?.on !== on;
        if (isOver || !on.keys.some((key) => touched.has(`${client.database} ${key}`))) continue;
        let reply: Reply | undefined;
        try {
          reply = this.#atomically(() =>
            this.#recording(client, null, (log) => on.attempt(this.#call(client, false, log))),
          );
        } catch (thrown) {
          if (thrown instanceof WrongKind) continue;
          reply = failureOf(thrown);
        }
        if (reply !== undefined) this.#give(client, reply);
      }
    }
  }
  /** Unblocks a client, as `CLIENT UNBLOCK` does. Returns whether it was blocked. */
  unblock(client: Client, failure?: Failure): boolean {
    const waiting = this.#waiting.get(client);
    if (waiting === undefined) return false;
    this.#give(client, failure ?? waiting.on.otherwise);
    return true;
  }
  leave(client: Client): void {
    this.#waiting.get(client)?.cancel();
    client.queue.length = 0;
    this.#waiting.delete(client);
    this.clients.delete(client.id);
  }
}
