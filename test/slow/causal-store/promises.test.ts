import { it } from 'vitest';
import { keepsItsPromises } from '../../systems/stores/causal-store/promises.ts';
import { sample } from '../../sample.ts';

it('the causal store keeps its promises in simulated runs of 50 s', () =>
  keepsItsPromises(sample([...Array(25).keys()], 2), 50));
