/** Warns of the programming errors that servers have logged and survived, once for each stack. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { neededBy } from '../../definitions/server.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { ExceptionReader, type LoggedException, describePlace } from '../../core/logged-exceptions.ts';
import { count, duration } from '../../history/format.ts';
import type { RunSetup } from './run-setup.ts';
import type { Watcher } from './watcher.ts';

/** Other exceptions, such as timeouts and closed connections, are how a correct server meets faults. */
const programmingErrors = [
  /^panic$/,
  /^(?:NullPointer|IllegalState|IllegalArgument|ClassCast|\w*IndexOutOfBounds|ConcurrentModification|NoSuchElement|Arithmetic|NegativeArraySize)Exception$/,
  /^(?:Assertion|StackOverflow|Type|Reference|Range|Attribute|Key|Index|Name|UnboundLocal|ZeroDivision|Recursion)Error$/,
];
/** `fetch` reports errors of the network with this type. */
const fetchError = /^TypeError: (?:fetch failed|terminated)/;
/** An exception so shortly before an exit is reported with the crash, or excused with the exit. */
const exitWithinMs = 1000;
const groupsMax = 20;
const quotedMax = 3;

const isSuspicious = ({ type, text, isUncaught }: LoggedException): boolean =>
  isUncaught || (programmingErrors.some((names) => names.test(type)) && !fetchError.test(text));

interface Entry {
  readonly node: NodeId;
  readonly exception: LoggedException;
}

/** Watches the user's own servers. A protocol's exception is a crash. */
export const exceptionWatch = ({ underTest: { system }, cluster, supports }: RunSetup): ExceptionWatch =>
  new ExceptionWatch(supports.runPrograms ? cluster.nodes.filter((node) => !neededBy(system).includes(node)) : []);

export class ExceptionWatch implements Watcher {
  readonly stopsAt = 'removal';
  readonly #nodes: readonly NodeId[];
  readonly #readers = new Map<NodeId, ExceptionReader>();
  readonly #sinceStart = new Map<NodeId, LoggedException>();
  /** The latest of each node, whose stack may still grow. */
  readonly #latest = new Map<NodeId, LoggedException>();
  readonly #groups = new Map<string, Entry & { times: number }>();
  #isOver = false;

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = nodes;
  }

  onNodeEvent({ node, kind, name }: NodeEvent, atMs: number): void {
    if (this.#isOver) return;
    if (kind === 'log') this.#readers.get(node)?.read(name, atMs);
    else if (kind === 'start' && this.#nodes.includes(node)) {
      this.#readers.set(node, new ExceptionReader((exception) => this.#add(node, exception)));
      this.#sinceStart.delete(node);
    } else if (kind === 'exit' && atMs - (this.#latest.get(node)?.atMs ?? 0) <= exitWithinMs) this.#latest.delete(node);
  }

  /** What the nodes print while the cluster is removed does not count. */
  stop(): void {
    this.#isOver = true;
    for (const node of this.#nodes) this.#countLatest(node);
  }

  /** The first uncaught exception since the node's last start, or else its first one of any kind. */
  sinceStart(node: NodeId): LoggedException | undefined {
    return this.#sinceStart.get(node);
  }

  #add(node: NodeId, exception: LoggedException): void {
    this.#countLatest(node);
    this.#latest.set(node, exception);
    const known = this.#sinceStart.get(node);
    if (known === undefined || (exception.isUncaught && !known.isUncaught)) this.#sinceStart.set(node, exception);
  }

  #countLatest(node: NodeId): void {
    const exception = this.#latest.get(node);
    this.#latest.delete(node);
    if (exception === undefined || !isSuspicious(exception)) return;
    const key = `${exception.type} ${describePlace(exception)}`;
    const group = this.#groups.get(key);
    if (group === undefined && this.#groups.size >= groupsMax) return;
    const first = group !== undefined && group.exception.atMs <= exception.atMs ? group : { node, exception };
    this.#groups.set(key, { ...first, times: 1 + (group?.times ?? 0) });
  }

  /** Null if there is nothing to warn of. Call it after `stop`. */
  verdict(): Verdict | null {
    if (this.#groups.size === 0) return null;
    const warnings = [...this.#groups]
      .sort(([, a], [, b]) => a.exception.atMs - b.exception.atMs)
      .map(([key, group]) => [key, describeGroup(group, group.times)] as const);
    const quoted = warnings.slice(0, quotedMax).map(([, text]) => text);
    const summary = `The nodes logged exceptions or panics with ${count(warnings.length, 'stack')}.`;
    return {
      valid: true,
      summary,
      checks: [{ kind: 'checker', name: 'logged-exceptions', isRequired: false, status: 'failed', reason: summary }],
      warning: `${quoted.join(' ')} "forbiddenLogs" in the definition makes such a line a violation.`,
      warnings: Object.fromEntries(warnings),
    };
  }
}

function describeGroup({ node, exception }: Entry, times: number): string {
  const when = exception.atMs < 0 ? 'during the start' : `at ${duration(exception.atMs * 1e6)}`;
  const place = describePlace(exception);
  return `${node} logged ${exception.text}${place && `, in ${place}`}, ${when}${times > 1 ? ` (${times} times in the run)` : ''}.`;
}
