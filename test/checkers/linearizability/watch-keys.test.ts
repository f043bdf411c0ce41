import { describe, expect, test } from 'vitest';
import { watchKeys } from '../../../checkers/linearizability/watch-keys.ts';
import { register } from '../../../checkers/models/register.ts';
import { history, type Line } from '../build.ts';

const call = (key: string, f: string, value: number): Line[] => [
  [0, 'invoke', f, f === 'read' ? null : value, { key }],
  [0, 'ok', f, value, { key }],
];
const twoWrites = (key: string): Line[] => [...call(key, 'write', 1), ...call(key, 'write', 2)];
const hundredKeys = Array.from({ length: 100 }, (_, i) => twoWrites(`k${i}`)).flat();

/** A batch has five keys. */
function violationOf(...lines: Line[]): string | null {
  let now = 0;
  const watcher = watchKeys(register, { share: 1e6, now: () => (now += 1e-3) }, 20);
  for (const operation of history(...lines)) watcher.record(operation);
  return watcher.violation();
}

describe('the watcher of a long run', () => {
  test.each(['k99', 'k90'])('finds a stale read of the recent key %s', (key) => {
    expect(violationOf(...hundredKeys, ...call(key, 'read', 1))).toContain(
      `read ${key} = 1, but process 0 had written the newer value 2`,
    );
  });

  test.each([1, 2])('does not judge a read of %i from a key whose writes it has dropped', (value) => {
    expect(violationOf(...hundredKeys, ...call('k89', 'read', value))).toBeNull();
  });

  test('drops a key that stays in use, and still watches new ones', () => {
    const long = [...Array.from({ length: 30 }, () => twoWrites('x')).flat(), ...call('x', 'read', 1)];
    expect(violationOf(...long, ...twoWrites('y'), ...call('y', 'read', 1))).toContain('read y = 1');
  });
});
