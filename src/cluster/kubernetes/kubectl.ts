/** Runs the user's own `kubectl`, so that logins work as they do for the user. */

import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { messageOf, RunError } from '../../core/errors.ts';
import { lineReader } from '../node-log.ts';

const timeoutMs = 30_000;
/** A call is repeated after each of these pauses, unless it has taken this long in all. */
const retries = { pausesMs: [200, 500, 1000, 2000], withinMs: 20_000 };

/** kubectl prints the reason of the API server's status in brackets, and the error of a connection as Go words it. */
const transientErrors = [
  /^Error from server \((InternalError|ServiceUnavailable|ServerTimeout|Timeout|TooManyRequests)\)/m,
  /^Error from server: (etcdserver|rpc error): /m,
  /^The connection to the server .* was refused/m,
  /connection reset by peer|connection lost|GOAWAY|i\/o timeout|TLS handshake timeout|\bEOF$/m,
];

/** A login may open a browser or count its failures, so it is never repeated. */
const isTransient = (message: string): boolean =>
  !message.includes('getting credentials') && transientErrors.some((pattern) => pattern.test(message));

/** The API server no longer takes the user's token, or a plugin can't get a new one. */
const isLoginError = (message: string): boolean =>
  /getting credentials|You must be logged in to the server|^Error from server \(Unauthorized\)/m.test(message);

/** Whether authorization or an admission policy has said no. Any other error says nothing about what is allowed. */
export const isRefusal = (thrown: unknown): boolean =>
  /^Error from server \(Forbidden\)|\bis forbidden: |\bdenied (the )?request/m.test(messageOf(thrown));

/** Ends the command when the shell's input closes. A watch that prints nothing would otherwise outlive a killed Clew. */
const untilInputEnds = 'exec 3<&0; "$@" </dev/null & child=$!; (read line <&3; kill $child) >&- 2>&- & wait $child';

export interface Stream {
  /** Resolves when the command has ended, to what it has printed on stderr. */
  readonly ended: Promise<string>;
  readonly stop: () => void;
}

/** Null if there is no kubeconfig, as inside a pod. */
export async function currentContext(): Promise<string | null> {
  const { stdout, failed } = await execa('kubectl', ['config', 'current-context'], { reject: false });
  return failed ? null : stdout.trim();
}

/** Every call names the context, so that a user who switches to another one does not redirect the faults. */
export class Kubectl {
  readonly context: string | null;
  readonly namespace: string;
  /** The message of a login that has failed since the last call that succeeded. */
  loginError: string | null = null;

  constructor(context: string | null, namespace: string) {
    this.context = context;
    this.namespace = namespace;
  }

  argv(...args: readonly string[]): readonly [string, ...string[]] {
    const context = this.context === null ? [] : [`--context=${this.context}`];
    return ['kubectl', ...context, `--namespace=${this.namespace}`, ...args];
  }

  /** The URL of a resource in the namespace, for `--raw`. */
  path(resource: string, query: Readonly<Record<string, string>> = {}): string {
    return `/api/v1/namespaces/${this.namespace}/${resource}?${String(new URLSearchParams(query))}`;
  }

  /**
   * Resolves to the output. Rejects with a RunError that has kubectl's whole message, and with it that of a login. The
   * call has to be safe to repeat.
   */
  async run(args: readonly string[], input = ''): Promise<string> {
    const [program, ...all] = this.argv(...args);
    const deadline = performance.now() + retries.withinMs;
    for (let tries = 0; ; tries++) {
      // Detached, since the healing after a Ctrl-C still needs it.
      const result = await execa(program, all, { input, timeout: timeoutMs, detached: true, reject: false });
      if (!result.failed) {
        this.loginError = null;
        return result.stdout;
      }
      const printed = result.stderr.trim() || result.stdout.trim();
      const ending = result.timedOut || printed === '' ? (result.shortMessage ?? 'kubectl has failed') : '';
      const message = `${printed}\n${ending}`.trim();
      if (isLoginError(message)) this.loginError = message;
      const pauseMs = retries.pausesMs[tries];
      if (pauseMs === undefined || performance.now() > deadline || !isTransient(message)) throw new RunError(message);
      await sleep(pauseMs);
    }
  }

  async get<Resource>(resource: string, query?: Readonly<Record<string, string>>): Promise<Resource> {
    return JSON.parse(await this.run(['get', '--raw', this.path(resource, query)])) as Resource;
  }

  stream(args: readonly string[], onLine: (line: string) => void): Stream {
    const child = spawn('sh', ['-c', untilInputEnds, 'sh', ...this.argv(...args)], { detached: true });
    let errors = '';
    child.stdin.on('error', () => undefined);
    child.stdout.setEncoding('utf8').on('data', lineReader(onLine));
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => (errors = (errors + chunk).slice(-500)));
    const ended = new Promise<string>((resolve) => {
      child.on('error', (error) => resolve(messageOf(error)));
      child.on('close', () => {
        if (isLoginError(errors)) this.loginError = errors.trim();
        resolve(errors.trim());
      });
    });
    return { ended, stop: () => void child.stdin.end() };
  }
}
