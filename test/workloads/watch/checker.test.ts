import type { Json } from '../../../src/history/operation.ts';
import { did, type Line } from '../../checkers/build.ts';
import { begun, ended, failed, judges } from '../judges.ts';

/** An answer of a store with revisions. */
const put = (process: number, value: Json, revision: number): Line[] =>
  did(process, 'put', value, { isDone: true, revision });
const watched = (process: number, from: number, changes: readonly (readonly [number, string, Json])[]): Line[] =>
  did(process, 'watch', '', { from, changes, next: (changes.at(-1)?.[0] ?? from) + 1 });

judges('watch', {
  good: {
    'a watcher may be late, a change of unknown outcome may have happened': [
      ...put(0, 5, 1),
      begun(1, 'put', 6),
      ...put(0, 7, 3),
      ...watched(2, 1, [[1, 'x', 5]]),
      ...watched(2, 2, [[2, 'x', 6], [3, 'x', 7]]), // prettier-ignore
    ],
    'a watcher starts over after compaction': [
      ...put(0, 5, 1),
      ...put(0, 6, 2),
      ...did(0, 'compact', 0, { isDone: true, revision: 2 }),
      ...did(1, 'watch', '', { from: 1, compacted: 2 }),
      ...did(1, 'watch', '', { entries: [['x', 6, 2]], revision: 2 }),
      ...did(0, 'delete', null, { isDone: true, revision: 3 }),
      ...watched(1, 3, [[3, 'x', null]]),
    ],
    'a watcher receives nothing about keys outside its range': [
      ...put(0, 5, 1),
      ...did(1, 'watch', 'y', { from: 1, changes: [], next: 2 }),
      ...watched(2, 1, [[1, 'x', 5]]),
    ],
  },
  bad: {
    'a watcher misses a change': {
      lines: [...put(0, 5, 1), ...put(0, 6, 2), ...watched(1, 1, [[2, 'x', 6]])],
      kind: 'missed',
      says: 'process 1 watched from revision 1 and received revision 2; it was not notified that revision 1 set x to 5, or that this revision is compacted',
      proof: [4, 0],
    },
    'a watcher receives a change twice': {
      lines: [
          ...put(0, 5, 1),
          ...watched(1, 1, [[1, 'x', 5]]),
          ...put(0, 6, 2),
          ...watched(1, 2, [[1, 'x', 5], [2, 'x', 6]]),
        ], // prettier-ignore
      kind: 'before-start',
      says: 'process 1 watched from revision 2 and saw that revision 1 set x to 5',
      proof: [6],
    },
    'a watcher leaves out a revision by itself': {
      lines: [...put(0, 5, 1), ...put(0, 6, 2), ...watched(1, 2, [[2, 'x', 6]])],
      kind: 'jump',
      says: 'process 1 watched from revision 2 after it had seen all changes up to revision 0',
      proof: [4],
    },
    'two changes have one revision': {
      lines: [
        begun(0, 'put', 5),
        begun(1, 'put', 6),
        ended(0, 'put', { isDone: true, revision: 1 }),
        ended(1, 'put', { isDone: true, revision: 1 }),
        ...watched(2, 1, [[1, 'x', 5]]),
      ],
      kind: 'contradiction',
      says: 'process 1 saw that revision 1 set x to 6, and process 0 that revision 1 set x to 5',
      proof: [1, 0],
    },
    'a response omits the last change of the key': {
      lines: [
          ...put(0, 5, 1),
          ...put(0, 6, 2),
          ...did(1, 'get', null, { value: 5, modified: 1, revision: 2 }),
          ...watched(2, 1, [[1, 'x', 5], [2, 'x', 6]]),
        ], // prettier-ignore
      kind: 'stale',
      says: 'process 1 got x at revision 2 and did not see that revision 2 set x to 6',
      proof: [4, 2],
    },
    'a response is older than an earlier one': {
      lines: [
          ...put(0, 5, 1),
          ...put(0, 6, 2),
          ...did(1, 'get', null, { value: 5, modified: 1, revision: 1 }),
          ...watched(2, 1, [[1, 'x', 5], [2, 'x', 6]]),
        ], // prettier-ignore
      kind: 'order',
      says: 'process 1 got revision 1 after process 0 had got revision 2',
      proof: [4, 2],
    },
    'a change happens twice': {
      lines: [begun(0, 'put', 5), ...watched(1, 1, [[1, 'x', 5], [2, 'x', 5]])], // prettier-ignore
      kind: 'duplicate',
      says: 'process 1 saw that revision 2 set x to 5, but revision 1 had already made that change',
      proof: [1, 0],
    },
    'a change was never requested': {
      lines: [...failed(0, 'put', 5), ...watched(1, 1, [[1, 'x', 5]])],
      kind: 'unexpected',
      says: 'process 1 saw that revision 1 set x to 5, which process 0 had failed to do',
      proof: [2, 0],
    },
    'a deletion was never requested': {
      lines: [begun(0, 'put', 5), ...watched(1, 1, [[1, 'x', 5], [2, 'x', null]])], // prettier-ignore
      kind: 'unexpected',
      says: 'process 1 saw that revision 2 deleted x, which no client had requested',
      proof: [1],
    },
    'there are more revisions than changes': {
      lines: [
        begun(0, 'put', 5),
        ...watched(1, 1, [[1, 'x', 5]]),
        ...did(1, 'get', null, { value: 5, modified: 1, revision: 2 }),
      ],
      kind: 'unexpected',
      says: 'process 1 saw revision 2, and no client had requested a change that could have made it',
      proof: [3],
    },
    'the last change is not replaced': {
      lines: [
        ...put(0, 5, 1),
        ...did(0, 'replace', 6, { isDone: false, revision: 1, expected: 1 }),
        ...watched(1, 1, [[1, 'x', 5]]),
      ],
      kind: 'refused',
      says: 'process 0 could not replace x, though its last change was that revision 1 set x to 5',
      proof: [2, 0],
    },
  },
});
