import { test } from 'vitest';
import { proveKind } from '../../checkers/linearizability/evidence-proof.ts';
import { kinds } from '../../checkers/linearizability/kinds.ts';
import { sample } from '../../sample.ts';

/** Of each kind; 100,000 histories in all. */
const count = 100_000 / Object.keys(kinds).length;

test.each(sample(Object.entries(kinds), 2))('all evidence for a %s matches the definitions', (name, kind) =>
  proveKind(name, kind, count),
);
