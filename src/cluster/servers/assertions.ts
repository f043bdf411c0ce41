/**
 * Turns the assertions inside the user's programs into node events and results. Antithesis's SDKs and `clew/assert` write
 * them as JSON lines to the file that an environment variable names.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import type { AssertionLoss, AssertionResult, AssertionResults } from '../../core/assertion-results.ts';
import type { ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import { parseSdkLine, type Assertion } from './assertion-lines.ts';

export const outputVariable = 'ANTITHESIS_SDK_LOCAL_OUTPUT';
/** Programs without an SDK write to `sdk.jsonl` in this folder. */
export const outputFolderVariable = 'ANTITHESIS_OUTPUT_DIR';

/** Begins the probe of a `sometimes` or `reachable` assertion. Its detail says whether the assertion came true. */
export const sometimesPrefix = 'sometimes: ';

const pollMs = 200;
/** A program that puts values into its messages would otherwise flood the run. As many again are kept for violations. */
const assertionsMax = 1000;

/** An assertion keeps the last of these that it has had. */
const outcomes: readonly AssertionResult['outcome'][] = ['declared', 'false', 'true', 'excused', 'violated'];

function resultOf({ type, message, holds, violation }: Assertion, isExcused: boolean): AssertionResult {
  const name = type === 'sometimes' ? sometimesPrefix + message : message;
  if (violation !== null) return { name, type, outcome: isExcused ? 'excused' : 'violated', violation };
  return { name, type, outcome: holds === null ? 'declared' : holds ? 'true' : 'false' };
}

function emitResult({ emit }: Site, node: NodeId, result: AssertionResult): void {
  const { name } = result;
  if (result.outcome === 'violated') emit(node, 'violation', name, result.violation);
  else if (result.outcome === 'excused') emit(node, 'log', `after a disk error: ${name}: ${result.violation}`);
  else if (result.type === 'sometimes') emit(node, 'probe', name, result.outcome === 'true');
}

export interface AssertionWatch {
  /** Reads the latest lines. */
  poll(): void;
  results(): AssertionResults;
}

/**
 * Emits the assertions of all machines until the cluster stops.
 * `hasFailed`: whether a fault has made an operation of the machine's disk fail since its start.
 */
export function watchAssertions(
  site: Site<ServerMachines>,
  hasFailed: (node: NodeId) => boolean,
  onSetUp?: () => void,
): AssertionWatch {
  const { all, containers } = site.machines;
  const sources = [...all, ...(containers?.bystanders ?? [])].flatMap(({ name, assertions }) =>
    assertions === undefined ? [] : [{ name, assertions }],
  );
  const results = new Map<string, AssertionResult>();
  const losses: Partial<Record<AssertionLoss, string>> = {};
  if (sources.length === 0)
    losses.unreadable = site.machines.whyNoAssertions ?? 'Clew reads them only from programs that run on this machine';
  // Each process reports an assertion anew, and a node may be restarted often.
  const emitted = new Set<string>();

  const add = (node: NodeId, assertion: Assertion): void => {
    // Programs such as nats-server assert that their disk never fails. Such a fault excuses a crash, too.
    const result = resultOf(assertion, hasFailed(node));
    const { name, outcome } = result;
    const known = results.get(name);
    if (known === undefined && results.size >= assertionsMax * (outcome === 'violated' ? 2 : 1)) {
      losses.surplus = `a run lists only ${assertionsMax} assertions, besides those that fail: keep values out of their messages`;
      return;
    }
    if (known === undefined || outcomes.indexOf(outcome) > outcomes.indexOf(known.outcome)) results.set(name, result);
    const key = `${node} ${outcome} ${name}`;
    if (!emitted.has(key)) emitResult(site, node, result);
    emitted.add(key);
  };
  for (const { name: node, assertions } of sources) {
    assertions.onLoss?.((loss, reason) => void (losses[loss] ??= `on ${node}, ${reason}`));
    assertions.onLine((line) => {
      if (site.isOver()) return;
      for (const record of parseSdkLine(node, line)) {
        if (record.kind === 'assertion') add(node, record);
        else if (record.kind === 'setup-complete') onSetUp?.();
        else losses.malformed ??= `${node} wrote a line that Clew can't parse: ${record.text}`;
      }
    });
  }
  const poll = (): void => {
    for (const { assertions } of sources) assertions.poll?.();
  };
  const pollUntilOver = async (): Promise<void> => {
    while (!site.isOver()) {
      poll();
      await site.clock.sleep(pollMs);
    }
  };
  if (sources.some(({ assertions }) => assertions.poll !== undefined)) void pollUntilOver();
  return { poll, results: () => ({ assertions: [...results.values()], losses }) };
}
