import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { removals } from '../../src/core/delta-debugging.ts';

const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, i) => i);

describe.each([{ backwards: false }, { backwards: true }])('removals with %j', (options) => {
  /** With `close`, removing an item removes others too. */
  function sweep(count: number, needed: readonly number[], close = (items: readonly number[]) => items) {
    let left = numbers(count);
    let tries = 0;
    for (const { rest, accept } of removals(left, options)) {
      tries++;
      expect(rest.length).toBeLessThan(left.length);
      if (!needed.every((item) => close(rest).includes(item))) continue;
      left = close(rest);
      accept(left);
    }
    return { left, tries };
  }

  it('leave exactly the needed items, wherever they are', async () => {
    const property = fc.property(fc.nat(60), fc.array(fc.nat(59), { maxLength: 5 }), (count, wanted) => {
      const needed = numbers(count).filter((item) => wanted.includes(item));
      expect(sweep(count, needed).left).toEqual(needed);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it('propose every single item if none is accepted', () => {
    const single = [...removals(numbers(13), options)].filter(({ size }) => size === 1);
    expect(new Set(single.map(({ from }) => from))).toEqual(new Set(numbers(13)));
  });

  it('go on from what is left when dependent items go too', () => {
    const close = (items: readonly number[]) => items.filter((item) => item < 10 || items.includes(item % 10));
    expect(sweep(40, [23], close).left).toEqual([3, 23]);
  });

  it('find 3 of 1,000 items within 70 tries', () => {
    const { left, tries } = sweep(1000, [17, 500, 501]);
    expect(left).toEqual([17, 500, 501]);
    expect(tries).toBeLessThan(70);
  });
});
