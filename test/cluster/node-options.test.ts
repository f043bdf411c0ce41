import { expect, it } from 'vitest';
import { splitNodeOptions } from '../../src/cluster/nodejs/options.ts';

it('NODE_OPTIONS may quote a path with spaces', () => {
  expect(splitNodeOptions(String.raw` -r "/my app/a.cjs"  --import="b \"c\""`)).toEqual([
    '-r',
    '/my app/a.cjs',
    '--import=b "c"',
  ]);
});
