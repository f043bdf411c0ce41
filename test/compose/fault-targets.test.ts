import { expect, it } from 'vitest';
import { faultTargets } from '../../src/cluster/servers/compose/fault-targets.ts';

const excluding = (words: string, more = {}) => ({ labels: { 'com.antithesis.exclude_from_faults': words, ...more } });
const spared = excluding('network,kill,pause,stop');
const all = 'partition packet pause kill';

it.each<[string, Record<string, Record<string, unknown>>, string, string, string?]>([
  ['no label', { db: {}, web: {}, tests: {} }, 'db web', all],
  ['only a service with tests', { tests: {} }, 'tests', all],
  ['a service that excludes all faults', { db: {}, tracer: spared }, 'db', all],
  [
    'that label in a list',
    { db: {}, tracer: { labels: ['com.antithesis.exclude_from_faults=network, pause, stop'] } },
    'db',
    all,
  ],
  ['only such services', { db: spared }, '', ''],
  ["Clew's label beside it", { db: excluding('network,kill,pause', { 'clew.faults': 'true' }) }, 'db', all],
  ['an empty label', { db: excluding('') }, 'db', all],
  ['services that exclude the same', { a: excluding('kill'), b: excluding('stop') }, 'a b', 'partition packet pause'],
  ['a service that excludes more', { db: {}, web: excluding('network') }, 'db', all, 'of web excludes only some'],
  ['different exclusions', { a: excluding('kill'), b: excluding('network') }, 'a', 'partition packet pause', 'of b'],
  ['an unknown word', { db: excluding('clock') }, 'db', all, 'has clock, which Clew ignores'],
])('faults keep to the labels of a project with %s', (_, services, targets, kinds, warning) => {
  const found = faultTargets({ services }, ['tests']);
  expect([found.services.join(' '), found.kinds.join(' ')]).toEqual([targets, kinds]);
  expect(found.warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
});
