// @module-tag long

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { flawIn, type Mark, type Picture } from '../../../checkers/picture.ts';
import { decisionsIn, ordered, type Decision } from '../../../reports/protocols/decisions.ts';
import { callsOf, dependenciesIn } from '../../../reports/protocols/dependencies.ts';
import { pictureBody } from '../../../reports/run/picture.ts';
import { canonical } from '../../../src/core/json.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';
import { pairs } from '../../../src/history/pairs.ts';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { runTest } from '../../../src/runner/run-test.ts';
import { readRun } from '../../../src/store/read.ts';
import type { ActivitiesIdiom, TraceRecord } from '../../../src/store/run.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { storedPage } from '../stored-runs.ts';

const words: ActivitiesIdiom = {
  title: 'Dependencies',
  legend: 'A dot is a command.',
  states: { fast: 'green', slow: 'grey' },
};
const endNs = 20e9;

const decided = (at: number, name: string, key: string, after: Record<string, number>, state = 'fast'): TraceRecord => {
  const command = { f: 'write', key, value: name, session: 1, sequence: 1 };
  const detail = { name, command, touches: [key], after, state };
  return { time: at * 1e9, node: 'n1', kind: 'gauge', name: 'comes-after', detail };
};

type RunOutcome = Parameters<typeof dependenciesIn>[2];
const valid: RunOutcome = { isValid: true, finding: null, violation: null, history: [], endNs };
const invalid: RunOutcome = { ...valid, isValid: false };

const pictureOf = (trace: readonly TraceRecord[], outcome: Partial<RunOutcome> = {}): Picture =>
  dependenciesIn(trace, words, { ...valid, ...outcome });

/** From top to bottom; with the commands that lines lead from. */
function rowsOf({ lanes }: Picture) {
  const marks = lanes.flatMap((lane) => lane.marks).sort((a, b) => a.from - b.from);
  const commandOf = ({ label = '' }: Mark): string => /^\S+?(?= |:|$)( again)?/.exec(label)?.[0] ?? '';
  const byName = new Map(marks.map((mark) => [mark.name, commandOf(mark)]));
  return marks.map((mark) => ({
    command: commandOf(mark),
    from: (mark.origins ?? []).map((name) => byName.get(name)),
    state: mark.state,
    isFramed: mark.group !== undefined,
    label: mark.label,
  }));
}

/** n1.2, n2.2 and n3.1 wait for each other; n1.1 came before them, and n4.1 waits for them. n5.1 is about something else. */
const cyclic = [
  decided(1, 'n1.1', 'x', {}),
  decided(2, 'n2.1', 'y', {}),
  decided(3, 'n4.1', 'x', { n1: 2, n2: 2, n3: 1, n5: 1 }),
  decided(4, 'n5.1', 'y', { n2: 1 }),
  decided(5, 'n3.1', 'x', { n1: 2, n2: 1 }, 'slow'),
  decided(6, 'n1.2', 'x', { n1: 1, n2: 2 }),
  decided(7, 'n2.2', 'x', { n1: 1, n3: 1 }),
];

it('the graph draws a cycle in execution order, with its dependencies and dependants', () => {
  const picture = pictureOf(cyclic);
  expect(rowsOf(picture).map(({ command, from, isFramed }) => [command, from, isFramed])).toEqual([
    ['n1.1', [], false],
    ['n1.2', ['n1.1'], true],
    ['n2.2', ['n1.2'], true],
    ['n3.1', ['n2.2'], true],
    ['n4.1', ['n3.1'], false],
  ]);
  expect(picture.lanes.map(({ name }) => name)).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(rowsOf(picture).find(({ command }) => command === 'n3.1')).toMatchObject({
    state: 'slow',
    label: 'n3.1: write x n3.1, waited 2 s',
  });
  expect(picture.legend).toContain('The graph shows the largest cycle');
  expect(picture.legend).toContain('Of 7 commands in this run, 3 had to wait for others.');
});

it('a frame is drawn around a cycle', () => {
  const around = {
    faults: [],
    marks: [],
    rows: new Set<number>(),
    endNs,
    byIndex: new Map(),
    lineOf: (index: number) => index,
  };
  const [wide = ''] = (pictureBody(pictureOf(cyclic), around)?.markup ?? '').split('class="narrow"');
  expect(wide.match(/<rect class="group"/g)).toHaveLength(1);
});

it('the graph draws only the start of a long cycle, and says so', () => {
  const ring = Array.from({ length: 30 }, (_, i) => decided(1 + i / 10, `n1.${i + 1}`, 'x', { n1: 30 }));
  const picture = pictureOf(ring);
  expect(rowsOf(picture)).toHaveLength(10);
  expect(picture.legend).toContain('the first 10 of the 30 commands in the largest cycle');
});

it('without a cycle, the graph draws the command that waited longest', () => {
  const trace = [
    ...Array.from({ length: 50 }, (_, i) => decided(i / 10, `n1.${i + 1}`, `k${i}`, { n1: i })),
    decided(6, 'n2.1', 'x', { n3: 1 }),
    decided(8, 'n3.1', 'x', {}),
  ];
  expect(rowsOf(pictureOf(trace)).map(({ command, from }) => [command, from])).toEqual([
    ['n3.1', []],
    ['n2.1', ['n3.1']],
  ]);
});

const operation = (index: number, type: Operation['type'], time: number, process: number, value: Json): Operation => {
  return { index, type, time: time * 1e9, process, f: 'write', key: 'x', value, node: 'n1' };
};

it('for an invalid run, the graph draws and links the commands of the operations involved', () => {
  const history: History = [
    operation(0, 'invoke', 0.9, 1, 'n1.1'),
    operation(1, 'ok', 1.1, 1, 'n1.1'),
    operation(2, 'invoke', 4, 2, 'n1.2'),
    operation(3, 'ok', 8, 2, 'n1.2'),
  ];
  const picture = pictureOf(cyclic, { ...invalid, history, finding: { operation: 3, others: [0] } });
  const marks = picture.lanes.flatMap((lane) => lane.marks);
  const drawn = marks.map(({ state, operations }) => [state, operations]);
  expect(drawn).toContainEqual(['wrong result', [2]]);
  expect(drawn).toContainEqual(['fast', [0]]);
});

it('the graph shows two conflicting commands that are unordered', () => {
  const trace = [
    decided(1, 'n1.1', 'x', {}),
    decided(2, 'n2.1', 'x', { n1: 1 }),
    decided(3, 'n3.1', 'x', { n1: 1 }),
    decided(4, 'n4.1', 'x', { n1: 1, n2: 1, n3: 1 }),
  ];
  const picture = pictureOf(trace, invalid);
  expect(picture.legend).toMatch(/^n2\.1 and n3\.1 both touch x, but neither waits for the other/);
  expect(rowsOf(picture).map(({ command, from, state }) => [command, from, state])).toEqual([
    ['n1.1', [], 'fast'],
    ['n2.1', ['n1.1'], 'fast'],
    ['n3.1', ['n1.1'], 'not ordered with a conflicting command'],
    ['n4.1', ['n2.1', 'n3.1'], 'fast'],
  ]);
  // Replicas drop commands that all of them executed long ago.
  const later = [decided(1, 'n1.1', 'x', {}), decided(12, 'n2.1', 'x', {})];
  expect(pictureOf(later, invalid).legend).not.toContain('neither waits');
});

it('the graph shows a command that was decided twice differently, and merges equal decisions', () => {
  const first = decided(1, 'n1.1', 'x', {});
  const other = decided(2, 'n2.1', 'x', { n1: 1 });
  const picture = pictureOf([first, other, decided(3, 'n1.1', 'x', { n2: 1 }, 'slow')], invalid);
  expect(picture.legend).toMatch(/^n1\.1 was decided twice, with different dependencies/);
  expect(rowsOf(picture).map(({ command, from }) => [command, from])).toEqual([
    ['n1.1', []],
    ['n2.1', ['n1.1']],
    ['n1.1 again', ['n2.1']],
  ]);
  const same = pictureOf([first, other, { ...first, time: 3e9, node: 'n2' }], invalid);
  expect(rowsOf(same).map(({ command }) => command)).toEqual(['n1.1', 'n2.1']);
});

it('for a stuck run, the graph shows the undecided command, unless a client still got a response', () => {
  const trace = [
    decided(1, 'n2.1', 'x', { n1: 1 }),
    decided(2, 'n2.2', 'x', { n1: 1, n2: 1 }),
    decided(9, 'n2.3', 'y', {}),
  ];
  const picture = pictureOf(trace, { isValid: null });
  expect(picture.legend).toMatch(/^n1\.1 was never decided, and 2 commands waited for it until the run ended/);
  expect(rowsOf(picture).map(({ command, from, state }) => [command, from, state])).toEqual([
    ['n1.1', [], 'never decided'],
    ['n2.1', ['n1.1'], 'fast'],
    ['n2.2', ['n2.1'], 'fast'],
  ]);
  const history = [operation(0, 'invoke', 0.5, 1, 'n2.2'), operation(1, 'ok', 3, 1, 'n2.2')];
  expect(pictureOf(trace, { isValid: null, history }).legend).not.toContain('never decided');
});

it('malformed reports are skipped, and the rest is still drawn', () => {
  const strange: readonly unknown[] = [
    ...[
      undefined,
      null,
      7,
      'n1.1',
      [],
      {},
      { name: 'n1.1' },
      { name: 7, state: 'fast' },
      { name: 'n1', state: 'fast' },
    ],
    { name: 'n1.1', state: 'toString' },
    { name: 'n1.1', state: 'gone', touches: ['x'], after: {} },
    { name: 'n1.99999999999999999999', state: 'fast', touches: ['x'] },
  ];
  const recordOf = (detail: unknown): TraceRecord => ({ ...decided(1, 'n1.1', 'x', {}), detail: detail as Json });
  expect(rowsOf(pictureOf(strange.map(recordOf)))).toEqual([]);
  const half: readonly unknown[] = [
    { name: 'n1.1', state: 'fast', touches: 'x', after: [1, 2], command: 'write' },
    {
      name: 'n1.2',
      state: 'fast',
      touches: [7, 'x', null],
      after: { n1: 'many', n2: -4, n3: 2.5, n4: 1e15 },
      command: { f: [1] },
    },
    {
      name: '__proto__.3',
      state: 'fast',
      touches: ['__proto__'],
      after: { n1: 9 },
      command: { f: 'f', key: {}, value: [[]] },
    },
    {
      name: '<b>.4',
      state: 'slow',
      touches: ['x'],
      after: { '<b>': 4, n1: 2 },
      command: { f: 'a', key: '<script>', value: 1 },
    },
  ];
  for (const isValid of [true, false, null]) {
    const picture = pictureOf([...half.map(recordOf), { ...recordOf(half[0]), time: -1e20 }], { isValid });
    expect(flawIn(picture)).toBeNull();
    expect(rowsOf(picture).length).toBeGreaterThan(0);
  }
});

// An edge for each pair of commands would make 800 million, and the test would time out.
it('the graph is built even if all commands of a long run conflict', { tags: ['exhaustive'] }, () => {
  const trace = Array.from({ length: 40_000 }, (_, i) => {
    const [led, number] = [i % 5, Math.floor(i / 5)];
    const after = Object.fromEntries([0, 1, 2, 3, 4].map((node) => [`n${node}`, node < led ? number + 1 : number]));
    return decided(i / 1e4, `n${led}.${number + 1}`, 'x', after);
  });
  for (const isValid of [true, false]) expect(rowsOf(pictureOf(trace, { isValid })).length).toBeGreaterThan(0);
});

const storeDirectory = temporaryFolder('dependencies');

function sectionIn(page: string): string {
  const [, section = ''] = /<section[^>]*id="dependencies"[^>]*>(.*?)<\/section>/su.exec(page) ?? [];
  return section;
}

async function reportOf(options: Partial<Parameters<typeof runTest>[0]>) {
  const all = { system: 'epaxos', cluster: 'sim', timeLimitS: 5, storeDirectory, ...options } as const;
  const { runs } = await runTest(all, silentObserver, new AbortController().signal);
  const directory = runs.at(-1)?.directory ?? '';
  const page = readFileSync(join(directory, 'report.html'), 'utf8');
  return { run: await readRun(directory), section: sectionIn(page) };
}

it('for a simulated run, the computed execution order explains all results', { tags: ['exhaustive'] }, async () => {
  const { run, section } = await reportOf({ seed: 5, timeLimitS: 20 });
  expect(section).toMatch(/The graph shows (?:the first \d+ of the \d+ commands in )?the largest cycle/);
  const decisions = decisionsIn(run.decisions ?? [], run.test.dependencies?.states ?? {}, Infinity);
  const callOf = callsOf(decisions, pairs(run.history));
  const order = ordered(decisions, () => true);
  const inOrder = [...decisions.keys()].sort((a, b) => Number(order.place[a]) - Number(order.place[b]));
  const values = new Map<Json, Json>();
  /** A command that its client has sent again is carried out once. */
  const done = new Set<string>();
  let reads = 0;
  for (const { name, command } of inOrder.map((i) => order.decisions[i] as Decision)) {
    const { f = null, key = null, value = null, session = null, sequence = null } = command ?? {};
    const id = canonical([session, sequence]);
    if (done.has(id)) continue;
    done.add(id);
    const { completion } = callOf.get(name) ?? {};
    const [expected, next] = Array.isArray(value) ? (value as readonly Json[]) : [null, value];
    if (f === 'write' || (f === 'cas' && values.get(key) === expected)) values.set(key, next ?? null);
    if (f !== 'read' || completion?.type !== 'ok') continue;
    expect([name, completion.value]).toEqual([name, values.get(key) ?? null]);
    reads++;
  }
  expect(reads).toBeGreaterThan(300);
});

it('for a planted bug, the graph names the command that was decided twice', async () => {
  const section = sectionIn(await storedPage('epaxos-decided-twice', storeDirectory));
  expect(section).toContain('n2.2 was decided twice, with different dependencies');
});

it(
  'a service on the same protocol gets the graph, and one on another protocol does not',
  { tags: ['exhaustive'] },
  async () => {
    const on = (order: string) =>
      reportOf({ system: 'locks', seed: 1, settings: { order }, timeLimitS: 3, faults: [] });
    expect((await on('epaxos')).section).toContain('acquire');
    expect((await on('raft')).section).toBe('');
  },
);
