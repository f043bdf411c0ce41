import { expect, it } from 'vitest';
import { random } from '../../../../src/core/random.ts';
import { Catalog } from '../../../../nemesis/scenarios/catalog.ts';

it('a site is rare if it comes in few bursts, however long those are', () => {
  const catalog = new Catalog([]);
  const append = { kind: 'sync', name: 'fsync log' } as const;
  const copy = { kind: 'write', name: 'write snapshot' } as const;
  for (let ms = 0; ms < 2000; ms += 50) catalog.add('n1', append, ms);
  for (let i = 0; i < 1000; i++) catalog.add('n1', copy, 2000);
  expect([append, copy].map((site) => catalog.isRare(site))).toEqual([false, true]);
});

it('a function that neither this run nor an earlier one has tried or waited for comes first', () => {
  const earlier = new Catalog([]);
  earlier.noteTrial('a');
  const catalog = new Catalog(earlier.coverage().tried);
  for (const name of 'abcd') catalog.add('n1', { kind: 'function', name }, 0);
  catalog.noteTrial('c');
  catalog.noteMiss('d');
  const drawn = Array.from({ length: 20 }, (_, seed) => catalog.drawFunction(random(seed), () => true)?.name);
  expect(new Set(drawn)).toEqual(new Set(['b']));
});
