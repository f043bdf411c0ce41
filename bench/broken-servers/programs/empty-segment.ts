/**
 * Numbers events, and logs them in segments. It begins the next segment as soon as one is full.
 * The bug: recovery takes the last number from the last segment alone. If that is empty, the numbers start again.
 */

import { readdirSync } from 'node:fs';
import { openLog, readLog } from './files.ts';
import { configuration, serve } from './http.ts';

interface Entry {
  readonly sequence: number;
}

const { hasBug, directory } = configuration();
const entriesPerSegment = 20;
const pathOf = (segment: number) => `${directory}/${segment}`;

const segments = readdirSync(directory).filter((name) => /^\d+$/.test(name));
let activeSegment = Math.max(0, ...segments.map(Number));
let log = openLog<Entry>(pathOf(activeSegment));
let activeEntries = log.recovered.length;

function recoverSequence(): number {
  const isInEarlierSegment = !hasBug && activeEntries === 0;
  const entries = isInEarlierSegment ? readLog<Entry>(pathOf(activeSegment - 1)).records : log.recovered;
  return entries.at(-1)?.sequence ?? 0;
}

let lastSequence = recoverSequence();

function beginSegment(): void {
  log.close();
  log = openLog(pathOf(++activeSegment));
  activeEntries = 0;
}

function generate(): number {
  log.append({ sequence: ++lastSequence });
  if (++activeEntries >= entriesPerSegment) beginSegment();
  return lastSequence;
}

serve({ generate });
