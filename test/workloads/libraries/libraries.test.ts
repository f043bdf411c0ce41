import { parse } from 'acorn';
import { expect, it } from 'vitest';
import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { Claims } from '../../../src/workloads/libraries/claims.ts';
import { libraryOf, playOf, shownFor, withoutUnsupportedFaults } from '../../../src/search/reproduce/play.ts';
import { scriptOf } from '../../../src/search/reproduce/script.ts';
import {
  cachesAgree,
  defineSystem,
  eachJobRuns,
  eachMessageArrives,
  forgetsForGood,
  oneHolder,
  postgres,
  redis,
  type LibraryOptions,
} from '../../../src/public/system.ts';

it('a late claim does not count as a second holder', () => {
  const claims = new Claims();
  const all = (...holders: readonly string[]) => holders.map((holder) => claims.add(holder)?.claims ?? 0);
  expect(Math.max(...all('a', 'a', 'b', 'b', 'b', 'a', 'b', 'b'))).toBe(0);
  expect(all('c', 'b', 'c', 'b', 'c', 'b', 'c', 'b').at(-1)).toBe(2);
});

const options = { name: 'toy', module: './adapter.mjs', needs: { redis: redis() } };

function play(
  promise: (options: LibraryOptions) => ReturnType<typeof oneHolder>,
  faults: readonly FaultRecord[],
  more = {},
) {
  const system = defineSystem(promise({ ...options, ...more }));
  const operations = Object.keys(system.promises?.operations ?? {}).map((f) => ({
    atMs: 20,
    thread: 1,
    f,
    value: null,
  }));
  const course = { kind: 'listed', operations, faults, healMs: [500] } as const;
  return playOf(
    libraryOf(system, { settings: {} }),
    '/project/toy.clew.mjs',
    { nodes: ['n1', 'n2'], course, shows: 'promise' },
    1000,
  );
}

const faults: readonly FaultRecord[] = [
  {
    kind: 'partition',
    edges: [
      ['n1', 'redis'],
      ['n1', 'n2'],
    ],
    atMs: 10,
    untilMs: null,
  },
  { kind: 'power', node: 'redis', atMs: 30, untilMs: 40 },
];

it('a script does operations and faults in the order of the plan', () => {
  expect(play(oneHolder, faults).steps.map(({ atMs, f, args }) => [atMs, f, ...args].join(' '))).toEqual([
    ...[
      '10 cut n1 to redis',
      '20 hold n2',
      '20 holdAtOnce',
      '30 kill redis',
      '1040 startRedis redis',
      '1500 join n1 to redis',
    ],
  ]);
});

it.each([oneHolder, eachJobRuns, eachMessageArrives, cachesAgree, forgetsForGood])(
  'the script of $name is a module that defines its steps',
  (promise) => {
    const played = play(promise, faults);
    const script = scriptOf(played);
    parse(script, { ecmaVersion: 'latest', sourceType: 'module' });
    for (const { f } of played.steps) expect(script).toMatch(new RegExp(`(const|function) ${f}\\b`));
  },
);

it('faults that overlap are one, and links that are cut together are one step', () => {
  const both = [
    ['n1', 'redis'],
    ['redis', 'n1'],
    ['redis', 'n2'],
  ] as const;
  const overlapping: readonly FaultRecord[] = [
    { kind: 'partition', edges: both, atMs: 0, untilMs: 5 },
    { kind: 'packet', clogged: both, atMs: 900, untilMs: 1000 },
  ];
  expect(play(eachJobRuns, overlapping).steps.filter(({ f }) => f !== 'addJob')).toEqual([
    { atMs: 0, f: 'cut', args: ['n1 to redis', 'n2 to redis'] },
    { atMs: 2000, f: 'join', args: ['n1 to redis', 'n2 to redis'] },
  ]);
});

it('a script has only what its steps use, and repeats a step in a loop', () => {
  const steps = [0, 10, 20, 30].map((atMs) => ({ atMs, f: 'addJob', args: ['n1'] }));
  const script = scriptOf({ ...play(eachJobRuns, []), steps });
  expect(script).toContain("addJob('n1');\nfor (let i = 0; i < 3; i++) { await sleep(10); addJob('n1'); }");
  expect(script).not.toMatch(/fork|proxy|const kill/);
  const declared = [...script.matchAll(/^(?:const|function|async function) (\w+)/gm)].map(([, name]) => name);
  expect(declared).toEqual([
    ...['names', 'settings', 'redisArguments', 'withinS', 'reports', 'ignore', 'end'],
    ...['startLibrary', 'acknowledged', 'send', 'allArrive', 'addJob', 'findViolation'],
    ...['nodes', 'startNode', 'call', 'report', 'processes', 'home', 'folderOf', 'contextOf', 'startNodes'],
    ...['host', 'redisPorts', 'listenOnFreePort', 'startRedis', 'needsOf'],
  ]);
  expect(scriptOf(play(eachJobRuns, [{ kind: 'kill', node: 'n1', atMs: 0, untilMs: 5 }]))).toContain('fork(');
});

it('steps that a script cannot reproduce are listed', () => {
  expect(() => play(oneHolder, [{ kind: 'clock', node: 'n1', timerRate: 2, atMs: 0, untilMs: 1 }])).toThrow(
    'the fault "clock"',
  );
  const hold = { kind: 'hold', step: 1, atMs: 0, untilMs: 1 } as never;
  expect(() => play(eachJobRuns, [hold])).toThrow('--trials none');
  expect(() => play(eachJobRuns, [], { needs: { db: postgres() } })).toThrow('can start Redis, and not "db"');
  const answer = { kind: 'answer', node: 'redis', share: 1, atMs: 0, untilMs: 1 } as never;
  const { course, refusal } = withoutUnsupportedFaults({
    kind: 'listed',
    operations: [],
    faults: [answer, ...faults],
    healMs: [],
  });
  expect([course.faults, refusal?.message]).toEqual([faults, expect.stringContaining('the fault "answer"')]);
  expect(() => shownFor('progress: no-progress')).toThrow('a crash or a violated guarantee');
  expect(() => libraryOf(null, { settings: {} })).toThrow('can only be written for library tests');
});
