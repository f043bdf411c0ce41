/**
 * The end of a run on a real program in the simulator. Its bugs are in the client, which sees the server's restarts.
 *
 * @module-tag long
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { classOf } from '../../../../src/store/failures.ts';
import type { Outcome } from '../../../../src/runner/execute/outcome.ts';
import { prepareTest } from '../../../../src/runner/run-test.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { formatPlan } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { searchSeeds } from '../../../seeds.ts';
import type { Shape } from '../../../servers/switches/definition.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';
import { writeDefinition } from '../../../verdicts/run-cell.ts';

const folder = temporaryFolder('ending');

/** `refuses` is the source of a condition on `f`, `key`, `node`, the run's `age` in ms, and the `calls` of this client. */
function define(refuses: string, fields = '', shape: Shape = 'equal'): string {
  const client = `async client(node) {
    const right = await base.client(node);
    globalThis.began ??= Date.now();
    let calls = 0;
    const method = (f) => async (key, ...rest) => {
      const age = Date.now() - began;
      calls++;
      if (${refuses}) throw new (await import('clew/system')).Refused('locked');
      return right[f](key, ...rest);
    };
    return { ...right, read: method('read'), write: method('write'), cas: method('cas') };
  }`.replace("'clew/system'", JSON.stringify(import.meta.resolve('clew/system')));
  return writeDefinition(folder, { workload: 'register', shape }, `recoversWithinS: 2, ${client}, ${fields}`);
}

async function run(system: string, options: object = {}, changes: object = { schedule: [] }) {
  const brief = { faults: ['kill'], timeLimitS: 4, faultIntervalS: 2, rate: 10 };
  const { plan, underTest } = (await prepareTest({ system, cluster: 'sim', seed: 1, ...brief, ...options })).next(0);
  const outcome = await simulate({ ...plan, course: { ...plan.course, ...changes } }, underTest);
  const replay = () => simulate(planFrom(JSON.parse(formatPlan(outcome.listed())), 'the list'), underTest);
  return { outcome, replay };
}

const afterRestart = ({ history }: Outcome) =>
  history.slice(history.findLastIndex(({ process }) => process === 'nemesis') + 1);

it('a key that stays locked at one node is read before it is retried, and the failure replays', async () => {
  const { outcome, replay } = await run(define("f !== 'read' && key === 'k1' && node.index === 2 && age > 500"), {
    rate: 40,
  });
  const { failures, verdicts, history, load } = outcome;
  expect(failures[0]?.reason).toMatch(/^"write" is not served at n3 for the key k1/);
  expect(verdicts['operations-served']?.advice).toContain('"recoversWithinS: 2"');
  const ofKey = history.filter(({ key, type, time }) => key === 'k1' && type === 'invoke' && time >= load.endMs * 1e6);
  expect(ofKey[0]?.f).toBe('read');
  expect((await replay()).failures.map(classOf)).toEqual(failures.map(classOf));
});

it('a server that refuses updates after the final restart is invalid', async () => {
  const { outcome } = await run(define("f === 'write' && age > 4150", 'sizes: [1]'));
  expect(outcome.checks.find(({ name }) => name === 'final-restart')?.status).toBe('passed');
  expect(outcome.failures[0]?.reason).toMatch(/^"write" is not served/);
});

it('a node that refuses only its old sessions is asked in a new one, also in the list', async () => {
  const system = define("f === 'read' && node.index === 2 && calls > 1 && age > 2000");
  const { outcome, replay } = await run(system, { faults: ['pause'], faultIntervalS: undefined }, {});
  expect(outcome.failures).toEqual([]);
  const processes = ({ history }: Outcome) =>
    history.flatMap(({ f, process }) => (f === 'read' ? Number(process) : [])).sort((a, b) => a - b);
  expect(processes(await replay())).toEqual(processes(outcome));
});

it('standbys cost no wait and few calls, and the primary is updated after the final restart', async () => {
  const { outcome } = await run(
    define('false', 'recoversWithinS: 30', 'standbys'),
    { faults: ['kill', 'pause'], timeLimitS: 12 },
    {},
  );
  expect(outcome.failures).toEqual([]);
  expect(outcome.lastedMs).toBeLessThan(16_000);
  const last = afterRestart(outcome).filter(({ type }) => type !== 'invoke');
  expect(last.some(({ f, type }) => f === 'write' && type === 'ok')).toBe(true);
  expect(last.filter(({ type }) => type !== 'ok').length).toBeLessThan(20);
});

it('each standby gets one final read, even if the load has made no read since the healing', async () => {
  const mix = { reads: 0, activeKeys: 20, operationsPerKey: 2 };
  const { outcome } = await run(define('false', 'everyNodeRecovers: false', 'standbys'), { rate: 40 }, { mix });
  expect(outcome.failures).toEqual([]);
  const reads = outcome.history.filter(({ f, type }) => f === 'read' && type !== 'invoke');
  expect(reads.filter(({ type }) => type === 'ok').length).toBeGreaterThan(30);
  expect(reads.filter(({ type }) => type === 'fail').length).toBeLessThan(15);
});

it('a weak model needs no wait once all nodes return the same values', async () => {
  const weak = "consistency: 'read-your-writes', recoversWithinS: 60";
  const { outcome } = await run(define('false', weak), { faults: ['pause'], timeLimitS: 8 }, {});
  expect(outcome.failures).toEqual([]);
  expect(outcome.lastedMs).toBeLessThan(15_000);
});

it.each([
  ['a timed fault', 2],
  ['the fault of a scenario', undefined],
])('%s meets updates in flight, whose keys get no later update', async (_, faultIntervalS) => {
  const options = { faults: ['pause'], timeLimitS: 8, rate: 2, faultIntervalS };
  const system = define('false');
  const pauseIn = (events: Outcome['history']) =>
    events.findIndex(({ f, type }) => f === 'start-pause' && type === 'info');
  // A fault waits for updates only if one has succeeded in the second before it.
  const history = await searchSeeds(
    { count: 20 },
    async (seed) => (await run(system, { ...options, seed }, { mix: { reads: 0 } })).outcome.history,
    (events) =>
      events.some(({ type, f, time }) => {
        const agoMs = ((events[pauseIn(events)]?.time ?? 0) - time) / 1e6;
        return type === 'ok' && f !== 'read' && agoMs > 350 && agoMs < 950;
      }),
  );
  const began = pauseIn(history);
  const updates = history.filter(({ type, f }) => type === 'invoke' && ['write', 'cas'].includes(f));
  const last = updates.findLast(({ index }) => index < began);
  expect((history[began]?.time ?? 0) - (last?.time ?? 0)).toBeLessThan(20e6);
  const healed = history.findIndex(({ f }) => f === 'heal');
  expect(updates.filter(({ key, index }) => key === last?.key && index > began && index < healed)).toEqual([]);
});

it('a server without a status that needs 70 s to restart is valid', async () => {
  const program = join(folder, 'slow.mjs');
  writeFileSync(
    program,
    'await new Promise((resolve) => setTimeout(resolve, 70_000));\nawait import(process.argv[2]);',
  );
  const changes = `sizes: [1], status: undefined, recoversWithinS: undefined, claims: [], run(node, isRestart) {
    const program = base.run(node, isRestart);
    return isRestart ? { ...program, command: ['node', ${JSON.stringify(program)}, ...program.command.slice(1)] } : program;
  }`;
  const system = writeDefinition(folder, { workload: 'register', shape: 'equal' }, changes);
  const { outcome } = await run(system, { timeLimitS: 8, rate: 5 }, {});
  expect([outcome.failures, outcome.unknown]).toEqual([[], null]);
  expect(outcome.verdicts['recovery-time']?.warning).toContain('"startsWithinS"');
});
