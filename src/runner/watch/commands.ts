/** Collects how the user's commands have ended: those of `faultCommands` and `commandFault`, and `restartGroup`. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { shorten } from '../../../reports/format/values.ts';
import { isViolation } from '../../definitions/fault-commands.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import { groupRestartProbe } from '../../core/roles.ts';
import { count, duration, number } from '../../history/format.ts';
import type { Watcher } from './watcher.ts';

/** Times are in ms since the test started. */
interface CommandResult {
  readonly name: string;
  readonly node: NodeId;
  readonly fromMs: number;
  readonly toMs: number;
  readonly error: string | null;
  /** What it has printed or returned. */
  readonly output: string;
}

const errorMax = 200;
/** A node may refuse a command for this long after a fault, while it starts or looks for its leader. */
const afterFaultMs = 2000;

export class CommandWatch implements Watcher {
  readonly stopsAt = 'removal';
  readonly results: CommandResult[] = [];
  onViolation: (name: string, node: NodeId, message: string) => void = () => undefined;
  readonly #nowMs: () => number;
  #isStopped = false;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  watch(name: string, node: NodeId, result: Promise<unknown>): void {
    const fromMs = this.#nowMs();
    result.then(
      (output) => this.add(name, node, null, fromMs, typeof output === 'string' ? output : ''),
      (thrown: unknown) => {
        if (isViolation(thrown)) this.onViolation(name, node, thrown.message);
        this.add(name, node, isViolation(thrown) ? null : messageOf(thrown), fromMs);
      },
    );
  }

  add(name: string, node: NodeId, error: string | null, fromMs = this.#nowMs(), output = ''): void {
    // A server's message often ends with a line break, and the verdict quotes it within a sentence.
    const line = error?.trim().replaceAll(/\s*\n\s*/g, ' ') ?? null;
    if (!this.#isStopped)
      this.results.push({ name, node, fromMs, toMs: this.#nowMs(), error: line, output: shorten(output, errorMax) });
  }

  onNodeEvent({ kind, name, node, detail }: NodeEvent): void {
    if (kind !== 'probe' || name !== groupRestartProbe) return;
    this.add('restartGroup', node, typeof detail === 'string' ? detail : null);
  }

  /** The removal of the cluster fails the commands that still run. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Null if no command has failed. An error that no other fault explains is a warning. */
  verdict(injected: () => readonly FaultRecord[]): Verdict | null {
    if (this.results.every(({ error }) => error === null)) return null;
    const faults = injected();
    const isUnexplained = ({ name, fromMs, toMs }: CommandResult): boolean =>
      !faults.some(
        (fault) =>
          !('name' in fault && fault.name === name) &&
          fault.atMs <= toMs &&
          fromMs <= (fault.untilMs ?? Infinity) + afterFaultMs,
      );
    const failures = [...Map.groupBy(this.results, ({ name }) => name)].flatMap(([name, all]) => {
      const failed = all.filter(({ error }) => error !== null);
      const unexplained = failed.filter(isUnexplained);
      const example = unexplained[0] ?? failed[0];
      if (example === undefined) return [];
      const alone =
        unexplained.length === 0
          ? 'always during or just after another fault'
          : `${count(unexplained.length, 'time')} without any other fault`;
      const sentence = `"${name}" failed in ${number(failed.length)} of ${count(all.length, 'call')}, ${alone}. At ${duration(example.toMs * 1e6)} on ${example.node}: ${shorten(example.error ?? '', errorMax).replace(/\.?$/, '.')}`;
      return [{ name, sentence, isWarning: unexplained.length > 0 }];
    });
    const warnings = Object.fromEntries(
      failures.flatMap(({ name, sentence, isWarning }) => (isWarning ? [[name, sentence] as const] : [])),
    );
    const warning = Object.values(warnings).join(' ');
    return {
      valid: true,
      summary: failures.map(({ sentence }) => sentence).join(' '),
      ...(warning !== '' && { warning, warnings }),
    };
  }
}
