/**
 * Keeps lists in a write-ahead log.
 * The bug: recovery leaves a torn record in the file. New records follow it, and the next recovery stops before them.
 */

import { openLog } from './files.ts';
import { configuration, serve } from './http.ts';

interface Append {
  readonly key: string;
  readonly value: number;
}

const { hasBug, directory } = configuration();
const log = openLog<Append>(`${directory}/log`, { keepsTornTail: hasBug });
const lists = new Map<string, number[]>();

function apply({ key, value }: Append): void {
  lists.set(key, [...(lists.get(key) ?? []), value]);
}

for (const record of log.recovered) apply(record);

serve({
  read: ({ key }: { key: string }) => lists.get(key) ?? [],
  append(record: Append) {
    log.append(record);
    apply(record);
  },
});
