import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { followersIn } from '../../nemesis/selection/leaders.ts';
import type { NodeEvent } from '../../src/cluster/cluster.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { fieldsOf, listOf } from '../../src/core/json.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { formatPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runDefinition } from '../verdicts/run-cell.ts';

const folder = temporaryFolder('scripts');
let modules = 0;

function moduleWith(source: string): string {
  const path = join(folder, `fault-${++modules}.mjs`);
  writeFileSync(path, `import { edgesOf, faultScript } from 'clew/fault';\n${source}`);
  return path;
}
const scriptOf = (steps: string, more = '') =>
  moduleWith(`export const fault = faultScript({ name: 'mine', steps: ${steps}, ${more} });`);

const island = `[{ start: 'partition:leader' }, { waitS: 2 }, { start: 'kill', at: 'others', forS: 1 }, { waitS: 1.5 },
  { stop: 'partition' }, { start: 'quiet', forS: 0.5 }, { waitS: 1 }]`;
const options = { nodes: 3, rate: 10 };

describe('a script', () => {
  it('keeps the order, the waits and the nodes of its steps in each round', { tags: ['long'] }, async () => {
    const faults = [scriptOf(island, 'repeats: true')];
    const { verdict, reason, outcome } = await runDefinition('raft', { ...options, faults, timeLimitS: 22 });
    expect([verdict, reason]).toEqual(['valid', '']);
    const events = outcome.history.filter(({ process }) => process === 'nemesis');
    const steps = events.filter(({ type }) => type === 'invoke');
    const round = [
      'start-partition:leader',
      'start-kill',
      'stop-kill',
      'stop-partition:leader',
      'start-quiet',
      'stop-quiet',
    ];
    expect(steps.slice(0, 13).map(({ f }) => f)).toEqual([...round, ...round, 'heal']);
    const waitsMs = steps
      .slice(1, 12)
      .map((_, i) => ((events[2 * i + 2]?.time ?? 0) - (events[2 * i + 1]?.time ?? 0)) / 1e6);
    expect(waitsMs.map(Math.round)).toEqual([2000, 1000, 1500, 0, 500, 1000, 2000, 1000, 1500, 0, 500]);

    const [cut, killed, quiet] = nemesisRecord(outcome.compactHistory).faults;
    expect([cut, killed].flatMap((fault) => fieldsOf(fault?.done)['nodes']).sort()).toEqual(['n1', 'n2', 'n3']);
    const isSilent = ({ type, process, time }: (typeof events)[number]) =>
      type !== 'invoke' || process === 'nemesis' || time <= (quiet?.fromNs ?? 0) || time >= (quiet?.toNs ?? 0);
    expect(outcome.history.every(isSilent)).toBe(true);
    expect(outcome.verdicts['majority-progress']?.valid).toBe(true);
  });

  it('replays exactly from its stored plan', { tags: ['long'] }, async () => {
    const test = await prepareTest({
      system: 'raft',
      cluster: 'sim',
      ...options,
      faults: [scriptOf(island)],
      timeLimitS: 12,
    });
    const { plan, underTest } = test.next(0);
    const stored = planFrom(JSON.parse(formatPlan(plan)), 'the plan');
    const [first, again] = [await simulate(plan, underTest), await simulate(stored, await systemUnderTestOf(stored))];
    expect(again.history).toEqual(first.history);
    expect(first.history.filter(({ f }) => f === 'start-quiet')).toHaveLength(2);
  });

  it('aims at a node that follows at that moment, also from its stored plan', { tags: ['long'] }, async () => {
    const steps = `[{ waitS: 1.5 }, { start: 'pause', at: 'follower', forS: 0.1 }, { start: 'partition', at: 'follower', forS: 0.1 }, { start: 'kill:leader', forS: 0.5 }]`;
    const faults = [scriptOf(steps, 'repeats: true')];
    const test = await prepareTest({ system: 'raft', cluster: 'sim', seed: 1, ...options, faults, timeLimitS: 30 });
    const stored = planFrom(JSON.parse(formatPlan(test.next(0).plan)), 'the plan');
    const roles: NodeEvent[] = [];
    const onEvent = (event: NodeEvent) => {
      if (event.name === 'role') roles.push(event);
    };
    const outcome = await simulate(stored, await systemUnderTestOf(stored), { onEvent });
    const aimed = nemesisRecord(outcome.compactHistory).faults.filter(({ kind }) => kind !== 'kill:leader');
    const hits = aimed.flatMap(({ done, fromNs }) =>
      listOf(fieldsOf(done)['nodes']).map((node) => ({
        node,
        role: roles.findLast((event) => event.node === node && (event.at - outcome.startMs) * 1e6 <= fromNs)?.detail,
      })),
    );
    expect(aimed.length).toBeGreaterThan(10);
    expect(hits.map(({ role }) => role)).toEqual(aimed.map(() => 'follower'));
    expect(new Set(hits.map(({ node }) => node)).size).toBeGreaterThan(1);
  });

  it('has no verdict if it aims at a follower, and no node reports a role', { tags: ['long'] }, async () => {
    const faults = [scriptOf(`[{ start: 'kill', at: 'follower', forS: 1 }]`)];
    const { verdict, outcome } = await runDefinition('quorum-store', { ...options, faults, timeLimitS: 5 });
    expect(verdict).toBe('unknown');
    expect(outcome.history.find(({ f, type }) => f === 'start-kill' && type === 'info')?.error).toContain(
      'no node is a follower',
    );
  });

  it('is the whole schedule of its runs in a campaign', async () => {
    const { requested } = await resolveFuzz({ system: 'raft', faults: [scriptOf(island)], storeDirectory: folder });
    const draw = await drawFor(requested);
    const schedules = [1, 2, 3, 4, 5, 6].map((seed) => {
      const { course } = draw(seed);
      return course.kind === 'drawn' ? course.schedule.map(({ kind, forMs }) => `${kind} ${forMs}`).join() : '';
    });
    expect(new Set(schedules.filter(Boolean))).toEqual(new Set(['partition:leader 4500,kill 1000,quiet 500']));
  });

  it('extends the default time limit to one round', async () => {
    const test = await prepareTest({
      system: 'raft',
      cluster: 'sim',
      faults: [scriptOf(`[{ start: 'kill:one', forS: 100 }]`)],
    });
    expect(test.next(0).plan.course).toMatchObject({ timeLimitS: 107, schedule: [{ forMs: 100_000 }] });
  });

  it.each([
    [`[{ start: 'kil', forS: 1 }]`, {}, 'did you mean "kill"'],
    [`[{ start: 'kill', for: 1 }]`, {}, 'did you mean "forS"'],
    [`[{ start: 'kill', waitS: 1 }]`, {}, 'step 1 of the script mine needs exactly one of'],
    [`[{ start: 'kill', forS: 1 }, { stop: 'kill' }]`, {}, 'step 2 of the script mine stops kill, which is not active'],
    [`[{ start: 'kill', at: 'same', forS: 1 }]`, {}, 'no fault comes before it'],
    [`[{ start: 'kill' }, { start: 'quiet', at: 'same', forS: 1 }]`, {}, 'quiet chooses its nodes itself'],
    [`[{ start: 'kill:leader', at: 'follower', forS: 1 }]`, {}, 'kill:leader chooses its nodes itself'],
    [`[{ start: 'kill:n2', at: 'follower', forS: 1 }]`, {}, 'kill:n2 names its nodes'],
    [`[{ waitS: 1 }]`, {}, 'starts no fault'],
    [island, { timeLimitS: 5 }, 'does not fit into so short a run: ask for --time-limit'],
    [island, { faultIntervalS: 2 }, '--fault-interval does not apply'],
    [island, { faults: ['pause'] }, 'name it alone'],
  ])('%s with %j is refused', async (steps, { faults = [], ...more }: Partial<TestOptions>, message) => {
    const test = { system: 'raft', cluster: 'sim', faults: [scriptOf(steps), ...faults], ...more } as const;
    await expect(prepareTest(test)).rejects.toThrow(message);
  });
});

it.each([
  [{ n1: { role: 'primary' }, n2: { role: 'standby' }, n3: undefined, redis: {} }, ['n2']],
  [{ n1: { role: 'candidate' }, n2: { role: 'follower' }, n3: { role: 'leader' } }, ['n2']],
  [{ n1: { role: 'follower', leads: ['a'] }, n2: { leads: [] } }, ['n2']],
])('the followers among %j are %j', (nodes, followers) => {
  expect(followersIn(Object.entries(nodes).map(([node, probes]) => ({ node, probes })))).toEqual(followers);
});

it('claims are checked under a fault only if it says what it acts as', { tags: ['long'] }, async () => {
  const verdictWith = async (more: string) => {
    const fault =
      moduleWith(`export const fault = { name: 'mine', description: '', colour: '#123456', needs: ['cut'], ${more}
      shapes: () => ['any'], draw: (random, nodes, shape) => ({ shape, node: random.pick(nodes) }),
      async apply({ node }, target) {
        const release = await target.addCut(edgesOf(node, target.nodes));
        return { done: { nodes: [node] }, observe: async () => ({ effect: 'observed', detail: '' }), undo: () => release().then(() => undefined) };
      } };`);
    const { outcome } = await runDefinition('raft', { ...options, faults: [fault], timeLimitS: 10 });
    return outcome.verdicts['majority-progress']?.valid;
  };
  expect([await verdictWith("actsAs: 'partition',"), await verdictWith('')]).toEqual([true, undefined]);
});
