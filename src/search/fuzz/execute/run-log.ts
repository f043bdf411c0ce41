/** The log of a failing run: what its nodes printed and reported, its faults and its calls, in the order of time. */

import type { NodeEvent } from '../../../cluster/cluster.ts';
import type { Operation } from '../../../history/operation.ts';
import { timeOfFailure, classOf } from '../../../store/failures.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';

/** Most entries are never formatted. */
type Entry = readonly [atMs: number, text: () => string, isCall?: boolean];

const eventsMax = 100_000;
const lineMax = 2000;
const bytesMax = 256_000;
/** For what follows the first failure, such as a stack trace. */
const laterBytesMax = 32_000;
/** In a stall, the calls that fail would otherwise displace the faults and the errors that led to it. */
const callLinesMax = 1000;

const eventText = ({ node, kind, name, detail }: NodeEvent): string =>
  `${node} ${kind} ${name}${detail === undefined ? '' : ` ${JSON.stringify(detail)}`}`;

const operationText = ({ process, type, f, key, value, node, error }: Operation): string =>
  [process === 'nemesis' ? process : `p${process}`, type, f, key, JSON.stringify(value), node && `at ${node}`, error]
    .filter((word) => word !== undefined)
    .join(' ');

/** The lines of the first entries that fit. */
function linesWithin(bytes: number, entries: readonly Entry[]): readonly string[] {
  const lines: string[] = [];
  let left = bytes;
  for (const [atMs, text] of entries) {
    // Programs may print what a terminal would obey.
    const line = `${atMs.toFixed(1).padStart(10)} ${text()
      .slice(0, lineMax)
      .replaceAll(/\p{Cc}/gu, ' ')}\n`;
    left -= Buffer.byteLength(line);
    if (left < 0) return [...lines, `${entries.length - lines.length} lines are left out\n`];
    lines.push(line);
  }
  return lines;
}

function withLatestCalls(entries: readonly Entry[]): readonly Entry[] {
  const earlier = entries.filter(([, , isCall]) => isCall === true).slice(0, -callLinesMax);
  const omitted = new Set(earlier);
  return entries.flatMap((entry): readonly Entry[] => {
    if (entry === earlier.at(-1)) return [[entry[0], () => `${omitted.size} earlier lines of calls are left out`]];
    return omitted.has(entry) ? [] : [entry];
  });
}

export function runLog() {
  let events: Entry[] = [];
  return {
    onEvent(event: NodeEvent, atMs: number): void {
      if (events.push([atMs, () => eventText(event)]) > 2 * eventsMax) events = events.slice(-eventsMax);
    },
    /** Of a long run, the lines around its first failure. */
    text({ history, played, failures, verdicts, lastedMs }: Outcome): string {
      const found = failures.map((one): Entry => {
        const atMs = Math.min(lastedMs, timeOfFailure(one, verdicts[one.check] ?? { valid: false }, history));
        return [atMs, () => `FAILURE ${classOf(one)}: ${one.reason}`];
      });
      const all = [
        ...played.map(({ atMs, name }): Entry => [atMs, () => `scenario ${name}`]),
        ...events,
        ...history.map((one): Entry => [one.time / 1e6, () => operationText(one), one.process !== 'nemesis']),
        ...found,
      ].sort(([a], [b]) => a - b);
      const end = all.findIndex((entry) => found.includes(entry)) + 1;
      const before = linesWithin(bytesMax - laterBytesMax, withLatestCalls(all.slice(0, end)).toReversed())
        .toReversed()
        .join('');
      return before + linesWithin(bytesMax - Buffer.byteLength(before), all.slice(end)).join('');
    },
  };
}
