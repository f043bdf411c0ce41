/**
 * Checkers for node crashes and broken invariants. A node that stops on a failed assertion is a violation in its own
 * right.
 */

import { compactOf, type AnyHistory } from '../src/history/compact-history.ts';
import { resultOn, type Check } from './checks.ts';
import { passOn, notApplicable, readsAny, type Checker, type Verdict } from './verdict.ts';
import { andMoreViolations, count } from '../src/history/format.ts';
import { serverInvariantName } from '../src/history/server-invariant.ts';
import type { ProgramFailure } from '../src/core/crash-output.ts';
import type { ViolationSubject } from '../src/history/violation-subject.ts';

/** An exception in a node's protocol. `atMs` is the time since the test started. */
export interface Crash {
  readonly node: string;
  readonly atMs: number;
  readonly message: string;
  /** What it is about, if the failed assertion states that. */
  readonly subject?: ViolationSubject;
  /** For a program: the parts of `message`. */
  readonly program?: ProgramFailure;
  /** The server had not become ready yet. */
  readonly isStarting?: true;
  /** A node of an earlier role that was down or starting. */
  readonly unavailable?: string;
  /** The top frames of a simulated Linux program that has had a fatal signal, or else an error that was logged just before. */
  readonly subclass?: string;
  /** All its frames. */
  readonly frames?: readonly { readonly function: string; readonly at: string }[];
}

interface CrashesVerdict extends Verdict {
  readonly crashes: readonly Crash[];
  /** By node, how often it exited on purpose and was restarted. Absent if none did. */
  readonly restarts?: Readonly<Record<string, number>>;
}

const callCountOf = (history: AnyHistory): number => compactOf(history).callCount;

/**
 * Invalid if a node crashed by itself. Kills by the nemesis are not in `crashes`, nor are the exits in `restarts`.
 * `isByPolicy`: only a restart policy allows those exits, so they may be crashes all the same.
 */
export function crashes(
  crashes: readonly Crash[],
  restarts: Readonly<Record<string, number>> = {},
  isByPolicy = false,
): Checker<CrashesVerdict> {
  const restarted = Object.entries(restarts).map(([node, times]) => `${node} ${count(times, 'time')}`);
  const warning = `Services exited by themselves, and their restart policy excuses that: ${restarted.join(', ')}.`;
  const counted = restarted.length === 0 ? {} : { restarts, ...(isByPolicy && { warning }) };
  return {
    name: 'crashes',
    description: 'nodes that stopped with an exception or a violated invariant',
    summary: () =>
      `No node crashed by itself.${restarted.length === 0 ? '' : ` Exited on purpose and restarted: ${restarted.join(', ')}.`}`,
    check: readsAny((history) => {
      const [first] = crashes;
      if (first === undefined) return { ...passOn(callCountOf(history), 'operation'), crashes: [], ...counted };
      return {
        valid: false,
        reason: `${first.node} crashed: ${first.message}${first.subclass === undefined ? '' : `; ${first.frames === undefined ? 'after the error' : 'its stack'}: ${first.subclass}`}${andMoreViolations(crashes.length)}`,
        crashes: [...crashes],
        ...counted,
      };
    }),
  };
}

// Invariants: those of a protocol are checked across all nodes after every event, and each server is checked whenever it is
// polled.

/** An invariant that was broken. `atMs` is the time since the test started. */
export interface BrokenInvariant {
  readonly name: string;
  /** The node at which it was detected. */
  readonly node: string;
  readonly atMs: number;
  readonly message: string;
  /** What it is about, if the invariant states that. */
  readonly subject?: ViolationSubject;
  /** A forbidden line of a log, without what varies between runs. */
  readonly subclass?: string;
}

interface InvariantsVerdict extends Verdict {
  /** In the order in which they were broken, each once. */
  readonly broken: readonly BrokenInvariant[];
}

/** What is known of servers besides their violations. */
export interface ServerInvariants {
  /** Which nodes responded to the last poll of the definition's `invariant`; null if it has none. */
  readonly polled: { readonly responding: readonly string[]; readonly silent: readonly string[] } | null;
  /** Those inside the programs. */
  readonly assertions: readonly Check[];
}

/** Whether a server's violation is of its definition's `invariant`, and not of an assertion in its program. */
export const isPolled = ({ name, node }: Pick<BrokenInvariant, 'name' | 'node'>): boolean =>
  name === serverInvariantName(node);

function polledCheck(
  broken: readonly BrokenInvariant[],
  { responding, silent }: NonNullable<ServerInvariants['polled']>,
): Check {
  const subject = { kind: 'assertion', name: 'invariant', isRequired: true } as const;
  const first = broken.find(isPolled);
  if (first !== undefined) return { ...subject, status: 'failed', reason: first.message };
  const reason = `no response from ${silent.join(', ') || 'any node'} at the end`;
  return { ...subject, ...resultOn(silent.length === 0 ? responding.length : 0, 'node', reason) };
}

/** Invalid if an invariant was broken during the run. Unknown if a server did not respond to the final check. */
export function invariants(
  broken: readonly BrokenInvariant[],
  servers: ServerInvariants | null = null,
): Checker<InvariantsVerdict> {
  const { polled = null, assertions = [] } = servers ?? {};
  const checks = [...(polled === null ? [] : [polledCheck(broken, polled)]), ...assertions];
  const passed = checks.filter(({ status }) => status === 'passed').length;
  const evidence = { broken: [...broken], ...(servers !== null && { checks }) };
  return {
    name: 'invariants',
    description: 'the invariants that the system declares',
    summary: () =>
      passed === checks.length ? 'Every invariant held at all times.' : `${count(passed, 'assertion')} held.`,
    check: readsAny((history) => {
      const [first] = broken;
      if (first !== undefined)
        return {
          valid: false,
          reason: `${first.name}: ${first.message}${andMoreViolations(broken.length)}`,
          ...evidence,
        };
      if (polled !== null && polled.silent.length > 0) {
        const reason = `it is unknown whether the invariant holds at the end: no response from ${polled.silent.join(', ')}`;
        return { valid: 'unknown', reason, ...evidence };
      }
      if (servers === null) return { ...passOn(callCountOf(history), 'operation'), ...evidence };
      // Each of `checks` says for itself whether it is required.
      return {
        ...(passed === 0 ? notApplicable('no assertion was checked') : passOn(passed, 'assertion')),
        ...evidence,
      };
    }),
  };
}
