import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { formatPlan, type RunPlan } from '../../src/store/plan.ts';
import { planFrom, readPlan } from '../../src/store/read-plan.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-plan-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const plan: RunPlan = planFrom(
  {
    format: 'clew-schedule',
    version: 1,
    clew: '0.1.0',
    system: 'raft',
    mutant: 'stale-read',
    workload: 'register',
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 2,
    seed: 7,
    settings: { electionSpreadMs: 50 },
    simulator: {},
    progress: null,
    course: {
      kind: 'listed',
      operations: [
        { atMs: 10, thread: 0, f: 'write', key: 'k1', value: 1 },
        { atMs: 20, thread: 1, f: 'read', key: 'k1', value: null },
      ],
      faults: [{ kind: 'partition', edges: [['n1', 'n2']], atMs: 5, untilMs: null }],
      healMs: [30],
    },
  },
  'the plan',
);

async function read(text: string): Promise<RunPlan> {
  const path = join(directory, 'schedule.json');
  await writeFile(path, text);
  return readPlan(path);
}

const changed = (change: (plan: Record<string, unknown>) => void): string => {
  const copy = JSON.parse(JSON.stringify(plan)) as Record<string, unknown>;
  change(copy);
  return JSON.stringify(copy);
};
const set = (name: string, value: unknown): string => changed((copy) => (copy[name] = value));
const inCourse = (name: string, value: unknown): string =>
  changed((copy) => ((copy['course'] as Record<string, unknown>)[name] = value));

const inSteps = (step: unknown): string => JSON.stringify({ ...plan, course: { kind: 'steps', steps: [step] } });

describe('a schedule file', () => {
  it('is read as it was written, and has a line for each operation and each fault', async () => {
    const text = formatPlan(plan);
    expect(await read(text)).toEqual(plan);
    expect(text).toContain('\n      {"atMs":20,"thread":1,"f":"read","key":"k1","value":null}\n');
    expect(text).toContain('\n      {"kind":"partition","edges":[["n1","n2"]],"atMs":5,"untilMs":null}\n');
    expect(
      await read(formatPlan({ ...plan, course: { ...plan.course, operations: [] } as RunPlan['course'] })),
    ).toBeDefined();
  });

  it.each([
    ['', 'is not a schedule: Unexpected end of JSON input'],
    ['[]', 'it should be a JSON object, found []'],
    [changed((copy) => (copy['format'] = 'x')), '"format" should be "clew-schedule", found "x"'],
    [
      changed((copy) => (copy['version'] = 12)),
      '"version" should be from 1 to 11, which is what this version of Clew reads, found 12',
    ],
    [changed((copy) => delete copy['system']), '"system" should be text, found nothing'],
    [changed((copy) => (copy['nodes'] = [])), '"nodes" should be a list of names, found []'],
    [changed((copy) => (copy['concurrency'] = 0)), '"concurrency" should be a whole number from 1 to 1000, found 0'],
    [changed((copy) => (copy['seed'] = '7')), '"seed" should be a number of at least 0, found "7"'],
    [changed((copy) => (copy['settings'] = null)), '"settings" should be an object, found null'],
    [inSteps({ node: 'n9', what: 'crash' }), 'step 1: "node" should be one of n1, n2, n3, found "n9"'],
    [inSteps({ node: 'n1', what: 'x' }), 'step 1: "what" should be "message" or "timer"'],
    [inSteps({ node: 'n1', what: 'message', from: 'n2' }), 'step 1: "message" should be what was sent'],
    [inSteps({ node: 'n1', what: 'request', client: 'c' }), 'step 1: "request" should be an object'],
    [inCourse('kind', 'other'), 'course: "kind" should be "listed" or "drawn" or "steps", found "other"'],
    [inCourse('healMs', 3), 'course: "healMs" should be a list, found 3'],
    [
      inCourse('operations', [{ thread: 0, f: 'read' }]),
      'operation 1: "atMs" should be a number of at least 0, found nothing',
    ],
    [
      inCourse('operations', [{ atMs: 1, thread: 2, f: 'read' }]),
      'operation 1: "thread" should be below the concurrency, 2, found 2',
    ],
    [
      inCourse('faults', [{ kind: 'kill', node: 'n9', atMs: 1, untilMs: 2 }]),
      'fault 1: "node" should be one of n1, n2, n3, found "n9"',
    ],
    [
      inCourse('faults', [{ kind: 'kill', node: 'n1', atMs: 3, untilMs: 2 }]),
      'fault 1: "untilMs" should be null or at least its "atMs", 3, found 2',
    ],
  ])('is rejected if it is invalid, with what was expected: %#', async (text, why) => {
    await expect(read(text)).rejects.toThrow(why);
  });

  const drawn = (more: object): string =>
    set('course', {
      kind: 'drawn',
      nemesis: 'timed',
      rate: 100,
      mix: {},
      schedule: [],
      lasting: [],
      timeLimitS: 10,
      ...more,
    });
  const fault = { id: 0, kind: 'kill', plan: { shape: 'bounce', nodes: ['n1'] }, atMs: 1000, forMs: 500 };
  const trouble = (more: object): string => inCourse('faults', [{ atMs: 1, untilMs: 2, ...more }]);

  it('with faults sampled from a seed is read', async () => {
    expect((await read(drawn({ schedule: [fault], asked: ['kill'] }))).course.kind).toBe('drawn');
  });

  it.each([
    ['a path as a name', set('nodes', ['n1', '../../etc']), '"nodes" should be names of letters, digits'],
    ['an option as a name', set('nodes', ['-rf']), '"nodes" should be names of letters, digits'],
    ['the same name twice', set('nodes', ['n1', 'n1']), '"nodes" should be names that differ'],
    ['a node that the nodes need', set('needs', ['n1']), '"nodes" should be names that differ'],
    [
      'too many nodes',
      set(
        'nodes',
        Array.from({ length: 51 }, (_, i) => `n${i}`),
      ),
      '"nodes" should be a list of at most 50',
    ],
    ['too many clients', set('concurrency', 1001), 'should be a whole number from 1 to 1000, found 1001'],
    [
      'another cluster',
      set('cluster', 'cloud'),
      '"cluster" should be "sim" or "netns" or "docker" or "local" or "ssh" or "existing" or "kubernetes", found "cloud"',
    ],
    [
      'no word on progress',
      changed((copy) => delete copy['progress']),
      '"progress" should be an object, found nothing',
    ],
    [
      'a stranger in the quorum',
      set('progress', { fromMs: 1, settleMs: 1, quorum: ['n9'] }),
      'progress: "quorum" should be a list out of n1, n2, n3',
    ],
    ['a model that is no text', set('consistency', { atLeast: 3 }), 'consistency: "atLeast" should be text, found 3'],
    ['too high a rate', drawn({ rate: 1e7 }), 'course: "rate" should be at most 1000000'],
    ['too long a time', drawn({ timeLimitS: 1e9 }), 'course: "timeLimitS" should be at most 86400'],
    ['a share above 1', drawn({ mix: { reads: 2 } }), 'course: mix: "reads" should be at most 1, found 2'],
    ['too large a mix', drawn({ mix: { activeKeys: 1e9 } }), 'course: mix: "activeKeys" should be at most 1000000'],
    ['an unknown mix', drawn({ mix: { writes: 1 } }), 'course: mix: "writes" should be one of reads, readers'],
    ['a fault too late', drawn({ schedule: [{ ...fault, atMs: 1e12 }] }), 'fault 1: "atMs" should be at most'],
    [
      'two faults with one id',
      drawn({ schedule: [fault, fault] }),
      'fault 2: "id" should be a number that no other fault has',
    ],
    [
      'a fault at a path',
      drawn({ schedule: [{ ...fault, plan: { shape: 'bounce', nodes: ['/etc'] } }] }),
      'fault 1: plan: "nodes" should be a list out of n1',
    ],
    [
      'a traitor without a node',
      drawn({ schedule: [{ ...fault, kind: 'byzantine', plan: { shape: 'x' } }] }),
      'plan: "nodes" should be a list',
    ],
    [
      'an outside service that does what none can',
      trouble({ kind: 'http', node: 'n1', trouble: { kind: 'burn' } }),
      'trouble: "kind" should be "slow" or "error"',
    ],
    ['an unknown trouble', trouble({ kind: 'fire', node: 'n1' }), 'fault 1: "kind" should be "partition" or "packet"'],
    [
      'a cut at a path',
      trouble({ kind: 'partition', edges: [['n1', '/etc']] }),
      'fault 1: "edges" should be a list of pairs out of n1',
    ],
    [
      'a rule at a path',
      trouble({ kind: 'packet', rules: [{ edges: [['..', 'n1']], loss: 1 }] }),
      'rule 1: "edges" should be a list of pairs',
    ],
    ['a dead client too many', trouble({ kind: 'client', thread: 2 }), '"thread" should be below the concurrency, 2'],
    [
      'a fault without an end',
      inCourse('faults', [{ kind: 'kill', node: 'n1', atMs: 1 }]),
      '"untilMs" should be a number',
    ],
    [
      'an operation too late',
      inCourse('operations', [{ atMs: 1e12, thread: 0, f: 'read' }]),
      'operation 1: "atMs" should be at most',
    ],
  ])('with %s is rejected', async (_what, text, why) => {
    await expect(read(text)).rejects.toThrow(why);
  });

  it('that is missing gives a one-line error', async () => {
    await expect(readPlan(join(directory, 'nowhere.json'))).rejects.toThrow('cannot read ');
  });
});
