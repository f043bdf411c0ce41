/** One-line bugs in the fast methods and the pruning. Each replaces the first occurrence of `right` in its file. */

export interface Bug {
  readonly name: string;
  readonly data: 'distinct values' | 'repeated values' | 'queue' | 'stack' | 'list' | 'set';
  /** Below checkers/linearizability. */
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
}

const bug = (name: string, data: Bug['data'], file: string, right: string, wrong: string): Bug => ({
  name,
  data,
  file,
  right,
  wrong,
});

export const bugs: readonly Bug[] = [
  bug(
    'zones may overlap',
    'distinct values',
    'methods/register/chains.ts',
    'index > 0 && (f[i] as number) < (s[latest] as number)',
    'false',
  ),
  bug(
    'zones clash too early',
    'distinct values',
    'methods/register/chains.ts',
    '(f[i] as number) < (s[latest] as number)',
    '(f[i] as number) < (s[latest] as number) + 3',
  ),
  bug(
    'a read may end before its write',
    'distinct values',
    'methods/register/chains.ts',
    'if (end < s) return clash(sOperation, first);',
    '',
  ),
  bug('a queue is too strict', 'queue', 'methods/fifo-queue.ts', 'until <= from', 'until <= from + 3'),
  bug(
    'a stack ignores timed-out pops',
    'stack',
    'methods/stack.ts',
    'decideKnown(hastened(contents))',
    'decideKnown(contents)',
  ),
  bug(
    'a list ignores real time',
    'list',
    'methods/append-list.ts',
    '(returned[place] as number) < invokedLatest',
    'false',
  ),
  bug('a set ignores late elements', 'set', 'methods/set-growing.ts', '(firstDue[phase] as number) < latest', 'false'),
  bug(
    'the cache ignores the state',
    'repeated values',
    'general/explorer.ts',
    'known.add(at.position, first,',
    'known.add(at.position, 0,',
  ),
  bug(
    'the cache ignores open updates',
    'repeated values',
    'general/explorer.ts',
    'first, at.done, at.seen, used)',
    'first, 0, at.seen, used)',
  ),
  bug(
    'an observer is always possible',
    'repeated values',
    'general/settling.ts',
    'role === OBSERVER ? next < 0 :',
    'role === OBSERVER ? false :',
  ),
  bug(
    'a timeout never takes effect',
    'repeated values',
    'general/explorer.ts',
    '(pending.classesAt[at] as number) > 0',
    'false',
  ),
];
