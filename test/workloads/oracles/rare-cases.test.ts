/** A violation that random histories show too rarely for the short rounds of the oracles. */

import { expect, it } from 'vitest';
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
