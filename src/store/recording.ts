/** Records a run's history, trace and violations while it runs. A full or unwritable disk loses data, but never the verdict. */

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { replaceFileSync } from '../core/replace-file.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { openHistory } from '../history/writer.ts';
import { runFile, storeError } from './layout.ts';
import type { TraceRecord, ViolationsRecord } from './run.ts';
import { openTrace } from './trace.ts';

export type Losses = ReturnType<typeof losses>;

/** Remembers the first storage error, so that later data can still be stored where possible. */
export function losses(first: unknown = null) {
  let problem = first;
  const note = (thrown: unknown): void => void (problem ??= thrown);
  return {
    /** Null while there has been no error. */
    first: (): unknown => problem,
    note,
    /** Runs a storage action, and records any error that it throws. */
    async attempt(keep: () => void | Promise<void>): Promise<void> {
      try {
        await keep();
      } catch (thrown) {
        note(thrown);
      }
    },
  };
}

/**
 * Makes a directory with `create` in `store` or, where that can't be written, in the system's temporary directory; `problem`
 * then says why. Rejects with the problem where neither can be written.
 */
export async function inStoreOrElsewhere(
  store: string,
  create: (store: string) => Promise<string>,
): Promise<{ readonly directory: string; readonly problem: unknown }> {
  try {
    return { directory: await create(store), problem: null };
  } catch (problem) {
    const elsewhere = await mkdtemp(join(tmpdir(), 'clew-store-')).catch(() => null);
    if (elsewhere === null) throw problem;
    return { directory: await create(elsewhere), problem };
  }
}

/**
 * Opens the history and the trace of a run, to stream them to its directory. If the disk fills up, the trace is deleted
 * to make room for the history. Never throws: errors are recorded in `lost`.
 */
export function openRecording(directory: string, lost: Losses) {
  const opened = <T>(open: () => T): T | null => {
    try {
      return open();
    } catch (thrown) {
      lost.note(thrown);
      return null;
    }
  };
  const trace = opened(() => openTrace(directory));
  let history = opened(() => openHistory(runFile(directory, 'history'), { makeRoom: () => trace?.giveWay() ?? false }));
  const violations = new Map<string, Verdict>();
  return {
    operation(operation: Operation): void {
      try {
        history?.write(operation);
      } catch (thrown) {
        lost.note(thrown);
        history?.close();
        history = null;
      }
    },
    event: (record: TraceRecord): void => trace?.write(record),
    /** Writes it at once, after the operations that it refers to. A later verdict of a check includes its earlier violations. */
    violation(check: string, verdict: Verdict): void {
      violations.set(check, verdict);
      // The trace sees crashes and broken invariants in its own records.
      if (!['invariants', 'crashes'].includes(check)) trace?.onViolation();
      for (const writer of [history, trace]) opened(() => writer?.flush());
      opened(() => writeViolations(directory, { version: 1, checkers: Object.fromEntries(violations) }));
    },
    violations: (): ViolationsRecord['checkers'] => Object.fromEntries(violations),
    traceGaps: trace?.gaps ?? [],
    close(): void {
      for (const writer of [history, trace]) opened(() => writer?.close());
    },
  };
}

/** Synchronous, since a simulated run may not yield to the event loop before it is killed. */
function writeViolations(directory: string, record: ViolationsRecord): void {
  const path = runFile(directory, 'violations');
  try {
    replaceFileSync(path, `${JSON.stringify(record)}\n`);
  } catch (thrown) {
    throw storeError('write', path, thrown);
  }
}
