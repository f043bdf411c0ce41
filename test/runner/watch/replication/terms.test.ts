import { expect, it } from 'vitest';
import { termsWatch } from '../../../../src/runner/watch/replication/terms.ts';
import type { Claim } from '../../../../src/definitions/protocol.ts';

const all: readonly Claim[] = ['monotonic-terms', 'monotonic-commits', 'one-leader-per-term'];

/** `events` is a list such as `n1 term 3, n1 role leader, n1 exit`. */
function verdictsOf(events: string, definition: { readonly claims?: readonly Claim[] } = { claims: all }) {
  const watch = termsWatch({ name: 'x', description: '', workloads: [], survives: [], ...definition }, ['n1', 'n2']);
  for (const event of `n1 start, n2 start, ${events}`.split(', ')) {
    const [node = '', name = '', value = ''] = event.split(' ');
    const kind = name === 'start' || name === 'exit' ? name : 'probe';
    watch.onNodeEvent({ node, at: 0, kind, name, detail: name === 'role' ? value : Number(value) }, 0);
  }
  return watch.verdicts();
}

it.each([
  ['n1 term 3, n1 term 2', ['monotonic-terms']],
  ['n1 commit 9, n1 commit 8', ['monotonic-commits']],
  ['n1 term 3, n1 role leader, n1 exit, n2 term 3, n2 role leader', ['one-leader-per-term']],
  ['n1 term 3, n1 role leader, n1 exit, n1 start, n1 term 1, n1 role leader', ['monotonic-terms']],
  ['n1 term 3, n1 commit 9, n1 exit, n1 start, n1 term 2, n1 commit 0', []],
  ['n1 term 3, n1 role leader, n2 term 4, n2 role leader, n1 term 4, n1 role follower', []],
])('%s violates %j', (events, expected) => {
  const verdicts = Object.entries(verdictsOf(events));
  expect(verdicts.filter(([, { valid }]) => valid === false).map(([name]) => name)).toEqual(expected);
});

it('a definition without claims gets a warning, which an empty list hides', () => {
  const { valid, warning } = verdictsOf('n1 term 3, n1 term 2', {})['monotonic-terms'];
  expect(valid).toBe(true);
  expect(warning).toContain('the term of n1 fell from 3 to 2');
  expect(verdictsOf('n1 term 3, n1 term 2', { claims: [] })['monotonic-terms'].isChecked).toBe(false);
});

it('a claim about something that no node reports is not checked', () => {
  expect(verdictsOf('n1 term 3')['monotonic-commits']).toMatchObject({
    isChecked: false,
    reason: 'no node reported a number as "commit" in its status',
  });
});

it('a violation states its nodes and its term', () => {
  const verdicts = verdictsOf('n1 term 3, n1 role leader, n2 term 3, n2 role leader');
  expect(verdicts['one-leader-per-term'].subject).toEqual({ nodes: ['n2', 'n1'], terms: [3] });
});
