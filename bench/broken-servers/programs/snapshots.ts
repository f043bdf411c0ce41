/**
 * Keeps counters in a snapshot and a journal. After a snapshot, it begins an empty journal.
 * The bug: after a crash between those two steps, recovery applies entries that the snapshot already has.
 */

import { openLog, readJson, replaceDurably } from './files.ts';
import { configuration, serve } from './http.ts';

interface Entry {
  readonly sequence: number;
  readonly key: string;
  readonly amount: number;
}

interface State {
  /** The number of the last entry that `counters` includes. */
  sequence: number;
  readonly counters: Record<string, number>;
}

const { hasBug, directory } = configuration();
const snapshotPath = `${directory}/snapshot`;
const journalPath = `${directory}/journal`;
const snapshotEvery = 20;

let journal = openLog<Entry>(journalPath);
const state = readJson<State>(snapshotPath, { sequence: 0, counters: {} });

function apply({ sequence, key, amount }: Entry): void {
  state.counters[key] = (state.counters[key] ?? 0) + amount;
  state.sequence = sequence;
}

function takeSnapshot(): void {
  replaceDurably(snapshotPath, JSON.stringify(state));
  journal.close();
  replaceDurably(journalPath, '');
  journal = openLog(journalPath);
}

for (const entry of journal.recovered) {
  if (hasBug || entry.sequence > state.sequence) apply(entry);
}

serve({
  read: ({ key }: { key: string }) => state.counters[key] ?? 0,
  increment({ key, amount }: { key: string; amount: number }) {
    const entry = { sequence: state.sequence + 1, key, amount };
    journal.append(entry);
    apply(entry);
    if (entry.sequence % snapshotEvery === 0) takeSnapshot();
  },
});
