import { expect, it } from 'vitest';
import { convergence } from '../../../checkers/eventual/convergence.ts';
import { strongEventual } from '../../../checkers/eventual/strong-eventual.ts';
import type { Json } from '../../../src/core/json.ts';
import { nodeHistory, read } from './node-history.ts';

const [up, down] = [
  [1, 2],
  [2, 1],
];

it.each<[string, string, Json, Json, boolean]>([
  ['add', 'x', up, down, true],
  ['add', 'x', [], null, true],
  ['add', 'x', up, [1, 3], false],
  ['add', 'x', [1], [1, 1], false],
  ['append', 'x', up, down, false],
  ['write', 'x', up, down, false],
  ['write', 'x', 0, null, false],
  ['write', 'mv-register:1', up, down, true],
  ['put', 'any-map:1', {}, null, true],
  ['insert', 'any-list:1', up, down, false],
])('after %s on %s, %j and %j are equal: %s', (f, key, one, other, valid) => {
  const historyOf = (response: (state: Json) => Json) => {
    const round = [read('n1', key, response(one)), read('n2', key, response(other))];
    return nodeHistory({ at: 'n1', f, key, input: 1 }, ...round, ...round);
  };
  expect(convergence().check(historyOf((state) => state)).valid).toBe(valid);
  expect(strongEventual().check(historyOf((state) => ({ seen: [], state }))).valid).toBe(valid);
});
