import { expect, it } from 'vitest';
import { sample } from '../sample.ts';

const cases = [...Array(10).keys()];

it('consecutive seeds give every case its turn, and no sample has a case twice', () => {
  for (const first of [1, 7, 20_818]) {
    const samples = [0, 1, 2, 3].map((night) => sample(cases, 3, first + night));
    expect(samples.map((one) => new Set(one).size)).toEqual([3, 3, 3, 3]);
    expect(new Set(samples.flat())).toEqual(new Set(cases));
  }
});

it('the seed "all", or a count above the number of cases, takes every case', () => {
  expect([sample(cases, 3, 'all'), sample(cases, 11, 5)]).toEqual([cases, cases]);
});
