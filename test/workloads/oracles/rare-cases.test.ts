/** Cases that random histories show too rarely for the short rounds of the oracles. */

import { expect, it } from 'vitest';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import { kv } from '../../../checkers/models/kv.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { did, history } from '../../checkers/build.ts';
import { begun, ended } from '../judges.ts';

it('participants that arrive after a generation has left do not count for it', () => {
  const lines = [
    begun(0, 'enter', 2),
    begun(1, 'enter', 2),
    ...did(2, 'enter', 2, 2),
    begun(3, 'enter', 2),
    ended(0, 'enter', 1),
  ];
  expect(dataChecker('barrier').check(history(...lines)).violations).toEqual({ incomplete: 1 });
});

it('a replace of an absent key may be refused unless it expects revision 0', () => {
  const deleted = [
    ...did(0, 'put', 1, { isDone: true, revision: 1 }),
    ...did(0, 'delete', null, { isDone: true, revision: 2 }),
  ];
  const kinds = (before: typeof deleted, revision: number, expected: number) =>
    dataChecker('watch')
      .check(history(...before, ...did(0, 'replace', 2, { isDone: false, revision, expected })))
      .findings.map(({ kind }) => kind);
  expect([kinds([], 0, 0), kinds(deleted, 2, 0), kinds(deleted, 2, 2)]).toEqual([['refused'], ['refused'], []]);
});

it('an unanswered request of kv that compares an unknown revision takes either branch, but not both', () => {
  const verdictAfter = (response: { readonly revision?: number }, ...values: number[]) =>
    checkLinearizable(
      history(
        ...did(0, 'request', { then: [['put', 'x', 1]] }, response),
        begun(1, 'request', { if: [['x', 'revision', 9]], then: [['put', 'x', 2]], else: [['put', 'x', 3]] }),
        ...values.flatMap((value) => did(0, 'request', { then: [['get', 'x']] }, { results: [{ value }] })),
      ),
      kv,
    ).valid;
  expect([verdictAfter({ revision: 1 }, 3), verdictAfter({ revision: 1 }, 2)]).toEqual([true, false]);
  expect([verdictAfter({}, 2), verdictAfter({}, 3), verdictAfter({}, 2, 3)]).toEqual([true, true, false]);
});
