import { expect, it } from 'vitest';
import { checkId, useCheck } from '../../checkers/checks.ts';
import { absentChecks, checkRequired, withRequired } from '../../src/store/required-checks.ts';

const checks = [
  useCheck('fault', 'power:store', 'no'),
  useCheck('operation', 'cas (register)', 'no'),
  useCheck('method', 'cast', 'no'),
  { ...useCheck('claim', 'replicas-agree', 'no'), isRequired: true },
];

it.each([
  ['all,-claim', ['fault power:store', 'operation cas (register)', 'method cast', 'claim replicas-agree']],
  ['-fault:power:store,all,-operation:cas', ['method cast', 'claim replicas-agree']],
  ['fault,method:cas', ['fault power:store', 'claim replicas-agree']],
])('%s makes these checks required: %j', (entries, expected) => {
  const required = withRequired(checks, entries.split(',')).filter(({ isRequired }) => isRequired);
  expect(required.map(checkId)).toEqual(expected);
});

it('only a name that is required, and that no check has, is absent', () => {
  const entries = ['operation:cas', 'method:cas', 'disk', '-disk:n1'];
  expect(absentChecks(checks, entries).map(checkId)).toEqual(['method cas']);
});

it.each([
  ['methods', 'did you mean "method"'],
  ['method:', 'expected a kind and a name'],
  ['all:cas', 'expected a kind and a name'],
  ['-fault', 'has only exceptions'],
])('the entry %s is refused', (entry, message) => {
  expect(() => checkRequired([entry])).toThrow(message);
});
