/** The report's timeline of which node suspected which, as seen by clients. */

import type { Mark, Picture } from '../../../checkers/picture.ts';
import { isList } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { pairs } from '../../history/pairs.ts';

export function suspicionsPicture(history: History): Picture | null {
  const reads = pairs(history).flatMap(({ invocation, completion }) => {
    const node = completion?.node ?? invocation.node;
    if (completion?.type !== 'ok' || node === undefined || !isList(completion.value)) return [];
    return [{ node, suspected: completion.value.map(String), time: completion.time, index: invocation.index }];
  });
  const lanes = [...Map.groupBy(reads, ({ node }) => node)].sort(([a], [b]) => (a < b ? -1 : 1));
  if (reads.every(({ suspected }) => suspected.length === 0)) return null;
  return {
    title: 'Who suspected whom',
    legend:
      'Each row is a node. Its bars show whom it suspected when clients asked it. A suspicion between two reads, or after the last one, has no bar.',
    states: { suspected: 'amber' },
    lanes: lanes.map(([name, own]) => {
      const marks: Mark[] = [];
      const theEnd = { suspected: [] as string[], time: own.at(-1)?.time ?? 0, index: -1 };
      const open = new Map<string, { from: number; operations: number[] }>();
      for (const { suspected, time, index } of [...own, theEnd]) {
        for (const [other, { from, operations }] of open) {
          if (suspected.includes(other)) continue;
          marks.push({ name: other, state: 'suspected', from, to: time, label: other, operations });
          open.delete(other);
        }
        for (const other of suspected) {
          if (!open.has(other)) open.set(other, { from: time, operations: [index] });
        }
      }
      return { name, marks };
    }),
  };
}
