/** Records which files a node has changed last before a restart, and which it reads afterwards. It never affects a run. */

import type { NodeEvent } from '../../cluster/cluster.ts';
import { describeEvent, type ProgramEvent } from '../../core/program-event.ts';
import { fileName } from '../os/fs/describe.ts';
import type { Disk } from '../os/fs/disk.ts';
import type { Entry } from '../os/fs/entries.ts';
import { filesIn } from '../os/fs/data-files.ts';

export interface RecoveryTracer {
  /** Call it before a node's programs start. File names are relative to `directory` if they are inside it. */
  boots(host: { readonly name: string; readonly disk: Disk }, directory: string): void;
  /** Call it when a program reads or maps a file. Only the first time after a restart is recorded. */
  reads(file: Entry): void;
  /** Call it for each file operation that `touches` does not get. */
  accesses(node: string, event: ProgramEvent): void;
}

type Recorded = readonly [node: string, event: Pick<NodeEvent, 'kind' | 'name' | 'detail'>];

const changing: readonly ProgramEvent['verb'][] = ['writes', 'appends to', 'cuts', 'syncs', 'removes', 'renames'];
const changesMax = 5;

/** `record` calls its argument when the event gets its time, which for a start is only after the next step of the run. */
export function recoveryTracer(record: (event: () => Recorded) => void, nowUs: () => number): RecoveryTracer {
  /** By node that has started, when each change was last made, the latest last. */
  const changes = new Map<string, Map<string, number>>();
  const unread = new WeakMap<Entry, Recorded>();
  return {
    boots({ name: node, disk }, directory) {
      for (const [name, atUs] of changes.get(node) ?? [])
        record(() => [
          node,
          { kind: 'last-change', name: name.replaceAll(` ${directory}/`, ' '), detail: { agoUs: nowUs() - atUs } },
        ]);
      for (const [path, file] of changes.has(node) ? filesIn(disk.find('/', 'stat'), '/') : [])
        unread.set(file, [node, { kind: 'recovery', name: fileName(directory, path), detail: `${file.size} B` }]);
      changes.set(node, new Map());
    },
    reads(file) {
      const found = unread.get(file);
      if (found === undefined) return;
      unread.delete(file);
      record(() => found);
    },
    accesses(node, event) {
      const own = changes.get(node);
      if (own === undefined || !changing.includes(event.verb)) return;
      // Without their extents, the writes to one file count as one.
      const name = 'extent' in event ? `${event.verb} ${event.file}` : describeEvent(event);
      own.delete(name);
      own.set(name, nowUs());
      for (const old of [...own.keys()].slice(0, -changesMax)) own.delete(old);
    },
  };
}
