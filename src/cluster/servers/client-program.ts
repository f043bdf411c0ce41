/**
 * Clients in any language: one program serves all clients of a run, and speaks JSON lines on its standard input and
 * output. docs/reference/workloads.md specifies the protocol.
 */

import type { FeedWatch } from '../../definitions/feed.ts';
import { Refused } from '../../definitions/refused.ts';
import type { ServerClient, ServerNode } from '../../definitions/server.ts';
import { attempt } from '../../core/errors.ts';
import { fieldsOf, isFields, isList, parseExact, type Json } from '../../core/json.ts';
import { ClientMistake } from './answers.ts';

/** The command of a client in another language, for `clientProgram`. */
export interface ClientProgram {
  /** The program and its arguments; no shell. */
  readonly command: readonly string[];
  /** Added to the environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** The working directory, such as `import.meta.dirname`. */
  readonly cwd?: string;
}

/** Starts the program. The listener gets lines, and a clause about the program's end. */
export type ProgramStarter = (
  program: ClientProgram,
  listener: Readonly<Record<'stdout' | 'stderr' | 'end', (text: string) => void>>,
) => Promise<{ write(text: string): void; kill(): void }>;

/** The simulator puts its `ProgramStarter` on `process`. Both symbols are global, since a definition may import another copy of Clew. */
export const starterKey = Symbol.for('clew.programStarter');
const programKey = Symbol.for('clew.clientProgram');

/** The program of a `client` that `clientProgram` has made. */
export const programOfClient = (client: object) => Reflect.get(client, programKey) as ClientProgram | undefined;

/** The `client` of a definition whose clients live in another program. It starts with the first client. */
export function clientProgram(program: ClientProgram): (node: ServerNode) => Promise<ServerClient> {
  let starting: Promise<Running> | undefined;
  let clients = 0;
  const open = async (node: ServerNode): Promise<ServerClient> => {
    const { methods, call, mistake } = await (starting ??= start(program));
    const client = ++clients;
    // After a mistake the methods report it, which ends the run. A client that can't open would look like an outage.
    await call({ client, f: 'open', value: placeOf(node) }).catch((thrown: unknown) => {
      if (mistake() === null) throw thrown;
    });
    const method =
      (f: string) =>
      (...[first = null, ...rest]: readonly Json[]): Promise<Json> =>
        rest.length === 0
          ? call({ client, f, value: first })
          : call({ client, f, key: first, value: rest.length > 1 ? rest : (rest[0] ?? null) });
    return {
      ...Object.fromEntries(methods.map((f) => [f, method(f)])),
      ...(methods.includes('nextMessage') && { watch: watchOf(method('watch'), method('nextMessage')) }),
      close: () => call({ client, f: 'close', value: null }).catch(() => undefined),
    };
  };
  return Object.assign(open, { [programKey]: program });
}

type Method = (value: Json) => Promise<Json>;

/** A program sends a stream's messages on request, so that a slow watcher holds it up as it would a generator. */
function watchOf(start: Method, nextMessage: Method): (options: FeedWatch) => AsyncIterable<Json> {
  let streams = 0;
  return async function* ({ after, prefix, markers }) {
    const stream = ++streams;
    await start({ stream, after, prefix, markers });
    for (let message = await nextMessage(stream); message !== null; message = await nextMessage(stream)) yield message;
  };
}

const placeOf = ({ name, host, nodes, settings }: ServerNode): Json => ({
  name,
  host,
  settings,
  nodes: nodes.map((node) => ({ name: node.name, host: node.host })),
});

interface Request {
  readonly client: number;
  readonly f: string;
  readonly key?: Json;
  readonly value: Json;
}

interface Running {
  readonly methods: readonly string[];
  /** Resolves to the value of an `ok`. Rejects with `Refused` for a `fail`, and with a `ClientMistake` if the program is broken. */
  readonly call: (request: Request) => Promise<Json>;
  readonly mistake: () => ClientMistake | null;
}

/** How many lines of the program's standard error a message quotes. */
const quotedLines = 15;
const lineMax = 200;

const startReal: ProgramStarter = async ({ command: [file = '', ...args], env, cwd }, { stdout, stderr, end }) => {
  // Loaded here, since every definition imports this module.
  const [{ spawn }, { createInterface }] = await Promise.all([import('node:child_process'), import('node:readline')]);
  const child = spawn(file, args, { cwd, env: { ...process.env, ...env } });
  createInterface({ input: child.stdout }).on('line', stdout);
  createInterface({ input: child.stderr }).on('line', stderr);
  child.on('error', ({ message }) => end(`did not start (${message})`));
  child.on('close', (code, signal) => end(`ended with ${signal ?? `exit code ${code ?? '?'}`}`));
  // A write to a program that has ended fails. `close` reports that.
  child.stdin.on('error', () => undefined);
  return { write: (text) => void child.stdin.write(text), kill: () => void child.kill() };
};

/** The simulator runs children of Node.js by itself, and much faster than as native programs. */
const starterOf = ({ command: [file = ''] }: ClientProgram): ProgramStarter =>
  /(?:^|\/)node$/.test(file)
    ? startReal
    : ((Reflect.get(process, starterKey) as ProgramStarter | undefined) ?? startReal);

async function start(program: ClientProgram): Promise<Running> {
  const greeting = Promise.withResolvers<readonly string[]>();
  const pending = new Map<Json | undefined, PromiseWithResolvers<Json> & { readonly f: string }>();
  const printed: string[] = [];
  let mistake: ClientMistake | null = null;
  let [isGreeted, ids] = [false, 0];

  const fail = (what: string): void => {
    const last = printed.length === 0 ? '' : `; it printed: ${printed.join(' | ')}`;
    mistake ??= new ClientMistake(`the client program "${program.command.join(' ')}" ${what}${last}`);
    for (const { reject } of [greeting, ...pending.values()]) reject(mistake);
    pending.clear();
    void starting.then((started) => started.kill());
  };
  const wrongLine = (line: string, expected: string): void =>
    fail(`wrote ${JSON.stringify(line.slice(0, lineMax))}, expected ${expected} (docs/reference/workloads.md)`);
  const take = (line: string): void => {
    const message = attempt(() => parseExact(line, String), null);
    const { methods = null, id, type, value = null, error = '' } = fieldsOf(message);
    const request = pending.get(id);
    if (!isFields(message)) wrongLine(line, 'an object in JSON; print anything else to standard error');
    else if (!isGreeted) {
      isGreeted = isList(methods) && methods.every((name) => typeof name === 'string');
      if (isGreeted) greeting.resolve(methods as readonly string[]);
      else wrongLine(line, 'its methods first, as in {"methods": ["read", "write"]}');
    } else if (request === undefined) wrongLine(line, 'the "id" of a request that has no response yet');
    else {
      const expected = expectedOf(request.f, message);
      const reason = typeof error === 'string' ? error : JSON.stringify(error);
      if (expected !== null) wrongLine(line, expected);
      else if (type === 'ok') request.resolve(value);
      else request.reject(type === 'fail' ? new Refused(reason) : new Error(reason));
      pending.delete(id);
    }
  };

  const starting = starterOf(program)(program, {
    stdout: (line) => (line.trim() === '' ? undefined : take(line)),
    stderr(line) {
      process.stderr.write(`${line}\n`);
      if (printed.push(line.slice(0, lineMax)) > quotedLines) printed.shift();
    },
    end: fail,
  });
  const [child, methods] = await Promise.all([starting, greeting.promise]);

  return {
    methods,
    mistake: () => mistake,
    call(request) {
      if (mistake !== null) return Promise.reject(mistake);
      const response = { ...Promise.withResolvers<Json>(), f: request.f };
      pending.set(++ids, response);
      child.write(`${JSON.stringify({ id: ids, ...request })}\n`);
      return response.promise;
    },
  };
}

/** What a response to `f` lacks, or null. A missing result would be read as an empty key, or as a success. */
function expectedOf(f: string, { type, value }: Readonly<Record<string, Json>>): string | null {
  if (type !== 'ok') return type === 'fail' || type === 'info' ? null : 'a "type" of "ok", "fail" or "info"';
  if (f === 'cas' || f === 'transfer')
    return typeof value === 'boolean' ? null : `true or false as the "value" of ${f}`;
  const hasResult = ['read', 'final', 'dequeue', 'generate', 'txn', 'nextMessage'].includes(f);
  return hasResult && value === undefined ? `the "value" of ${f}, which is null if there is none` : null;
}
