import { expect, it } from 'vitest';
import { defineSystem } from '../../src/definitions/define.ts';
import { system as zookeeper } from '../../systems/servers/zookeeper.ts';

const nothing = () => Promise.resolve();
const more = { join: nothing, leave: nothing, faultCommands: { compact: { request: nothing } } };

it('a definition that spreads another system gets the faults that it adds, and loses those that it removes', () => {
  const extended = defineSystem({ ...zookeeper, ...more });
  expect(extended.survives).toEqual([...zookeeper.survives, 'membership', 'compact']);
  expect(defineSystem({ ...extended, faultCommands: {} }).survives).toEqual([...zookeeper.survives, 'membership']);
});

it('it inherits a list of faults that the other system has written out', () => {
  const limited = defineSystem({ ...zookeeper, survives: ['kill'] });
  expect(defineSystem({ ...limited, ...more }).survives).toEqual(['kill']);
});
