import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { FaultKind, ScheduledFault } from '../../nemesis/fault.ts';
import { faultKinds } from '../../nemesis/index.ts';
import { realProcesses } from '../../src/cluster/faults.ts';
import { damagedBy, schedule, type ScheduleOptions } from '../../nemesis/schedule.ts';
import { simulatorCapabilities as able } from '../../src/sim/engine/fault-control.ts';

const nodesOf = (n: number) => Array.from({ length: n }, (_, i) => `n${i + 1}`);
/** Those that the simulator has. */
const kinds = faultKinds.filter(({ shapes }) => shapes(nodesOf(5), able).length > 0);
const usual: ScheduleOptions = {
  seed: 1,
  faults: kinds,
  intervalMs: 4000,
  timeLimitMs: 55_000,
  nodes: nodesOf(5),
  capabilities: able,
  damageMax: 2,
};

const anyOptions = fc
  .record({
    seed: fc.nat(),
    faults: fc.subarray([...kinds], { minLength: 1 }),
    intervalMs: fc.integer({ min: 100, max: 20_000 }),
    timeLimitMs: fc.integer({ min: 5000, max: 300_000 }),
    nodes: fc.integer({ min: 2, max: 9 }).map(nodesOf),
    damageMax: fc.integer({ min: 1, max: 4 }),
  })
  .map((options): ScheduleOptions => ({ ...options, capabilities: able }));

const countsOf = (names: readonly string[]) => {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts.values()];
};

describe('any schedule', () => {
  test('includes every kind, starts late enough, ends before the limit, and gives each fault time', async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const faults = schedule(options);
        expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(options.faults.map(({ name }) => name)));
        for (const { atMs, forMs } of faults) {
          expect(atMs).toBeGreaterThanOrEqual(1000);
          expect(forMs).toBeGreaterThanOrEqual(400);
          expect(atMs + forMs).toBeLessThanOrEqual(options.timeLimitMs - 400);
        }
        expect(faults.map(({ id }) => id)).toEqual(faults.map((_, i) => i));
        expect(faults.map(({ atMs }) => atMs)).toEqual(faults.map(({ atMs }) => atMs).sort((a, b) => a - b));
      }),
      { seed: 1 },
    );
  });

  test('starts with reliably measurable shapes on request, and leaves the other faults unchanged', async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const faults = schedule({ ...options, surelyMeasured: true });
        const before = schedule(options);
        const kinds = options.faults.length;
        for (const { kind, plan } of faults.slice(0, kinds)) {
          expect(faultKinds.find(({ name }) => name === kind)?.notFirst ?? []).not.toContain(plan.shape);
        }
        expect(faults.slice(kinds)).toEqual(before.slice(kinds));
        expect(faults.filter(({ kind }) => kind !== 'disk')).toEqual(before.filter(({ kind }) => kind !== 'disk'));
      }),
      { seed: 1 },
    );
  });

  test('does not overlap the first fault of each kind', async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const faults = schedule(options);
        for (const [i, { atMs, forMs }] of faults.slice(0, options.faults.length).entries()) {
          expect(atMs + forMs).toBeLessThanOrEqual(faults[i + 1]?.atMs ?? options.timeLimitMs);
        }
      }),
      { seed: 1 },
    );
  });

  test('is deterministic for the same options, and serialisable', async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const faults = schedule(options);
        expect(schedule(options)).toEqual(faults);
        expect(JSON.parse(JSON.stringify(faults))).toEqual(faults);
      }),
      { seed: 1, numRuns: 30 },
    );
  });

  test('repeats no kind before all have occurred, and likewise for leader-targeted and other shapes', async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const faults = schedule(options);
        const counts = countsOf(faults.map(({ kind }) => kind));
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
        for (const { name, shapes, aimed = [] } of options.faults) {
          const drawn = faults.filter(({ kind }) => kind === name).map(({ plan }) => plan.shape);
          const all = shapes(options.nodes, able);
          for (const isAimed of [true, false]) {
            const of = (list: readonly string[]) => list.filter((shape) => aimed.includes(shape) === isAimed);
            if (of(drawn).length === 0) continue;
            expect(Math.max(...countsOf(of(drawn)))).toBeLessThanOrEqual(Math.ceil(of(drawn).length / of(all).length));
          }
        }
      }),
      { seed: 1 },
    );
  });

  test('targets the leader with every second fault of a kind that can', () => {
    const faults = schedule({ ...usual, timeLimitMs: 300_000 });
    for (const { name, aimed } of kinds.filter((kind) => kind.aimed !== undefined)) {
      const drawn = faults.filter(({ kind }) => kind === name);
      const share = drawn.filter(({ plan }) => aimed?.includes(plan.shape)).length / drawn.length;
      expect(share).toBeGreaterThan(0.4);
      expect(share).toBeLessThan(0.6);
    }
  });

  test('damages no durable data before damageFromMs, and leaves all other faults unchanged', async () => {
    const damages = ({ kind, plan }: ScheduledFault) =>
      kinds.some(({ name, damaging = [] }) => name === kind && damaging.includes(plan.shape));
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const damageFromMs = options.timeLimitMs / 2;
        const before = schedule(options);
        const faults = schedule({ ...options, damageFromMs });
        expect(faults.filter((fault) => damages(fault) && fault.atMs < damageFromMs)).toEqual([]);
        const isKept = (fault: ScheduledFault) => !damages(fault) || fault.atMs >= damageFromMs;
        const kept = before.filter(isKept);
        expect(kept.map(({ id }) => faults[id])).toEqual(kept);
      }),
      { seed: 1 },
    );
  });

  test('damages durable data on at most damageMax nodes over the whole run', async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const damageMax = options.damageMax ?? 0;
        expect(damagedBy(schedule(options), options.faults).length).toBeLessThanOrEqual(damageMax);
      }),
      { seed: 1 },
    );
    // And on as many, when there is time.
    for (const damageMax of [1, 2, 5]) {
      const faults = schedule({ ...usual, damageMax, timeLimitMs: 2_000_000 });
      expect(damagedBy(faults, kinds)).toHaveLength(damageMax);
    }
  });

  test('causes no permanent damage unless allowed', () => {
    const { damageMax: _, ...careful } = { ...usual, timeLimitMs: 1_000_000 };
    for (const options of [careful, { ...careful, damageMax: 0 }]) {
      const faults = schedule(options);
      expect(damagedBy(faults, kinds)).toEqual([]);
      const shapes = new Set(faults.filter(({ kind }) => kind === 'disk').map(({ plan }) => plan.shape));
      expect(shapes).toEqual(new Set(['slow', 'stall', 'io-error', 'torn']));
    }
  });

  test('keeps the plans and the order of the other kinds when one is left out', async () => {
    const plansOf = (faults: readonly FaultKind[], seed: number, kind: string) =>
      schedule({ ...usual, seed, faults, timeLimitMs: 120_000 })
        .filter((fault) => fault.kind === kind)
        .map(({ plan }) => plan);
    await fc.assert(
      fc.property(fc.nat(), fc.constantFrom(...kinds), (seed, left) => {
        const rest = kinds.filter((kind) => kind !== left);
        for (const { name } of rest) {
          const all = plansOf(kinds, seed, name);
          expect(plansOf(rest, seed, name).slice(0, all.length)).toEqual(all);
        }
        const firstRound = (faults: readonly FaultKind[]) => {
          const names = schedule({ ...usual, seed, faults, timeLimitMs: 120_000 }).map(({ kind }) => kind);
          return [...new Set(names)];
        };
        expect(firstRound(rest)).toEqual(firstRound(kinds).filter((name) => name !== left.name));
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});

test('a long enough schedule has all shapes of all kinds', () => {
  const faults = schedule({ ...usual, timeLimitMs: 600_000 });
  for (const { name, shapes } of kinds) {
    const seen = new Set(faults.filter(({ kind }) => kind === name).map(({ plan }) => plan.shape));
    expect(seen).toEqual(new Set(shapes(usual.nodes, able)));
  }
});

test('different seeds give different schedules', () => {
  expect(schedule({ ...usual, seed: 2 })).not.toEqual(schedule(usual));
});

test('starts are an interval apart on the average, and some faults overlap but not all', () => {
  const faults = schedule({ ...usual, timeLimitMs: 400_000 });
  const gaps = faults.slice(1).map(({ atMs }, i) => atMs - (faults[i]?.atMs ?? 0));
  expect(gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length).toBeCloseTo(4000, -2);
  const overlaps = faults.slice(1).filter(({ atMs }, i) => {
    const before = faults[i];
    return before !== undefined && atMs < before.atMs + before.forMs;
  });
  expect(overlaps.length / faults.length).toBeGreaterThan(0.1);
  expect(overlaps.length / faults.length).toBeLessThan(0.7);
});

test('a short test gets each kind once, closer together', () => {
  const faults = schedule({ ...usual, intervalMs: 10_000, timeLimitMs: 9000 });
  expect(faults.map(({ kind }) => kind).sort()).toEqual(['clock', 'disk', 'kill', 'packet', 'partition', 'pause']);
});

test('no faults make an empty schedule', () => {
  expect(schedule({ ...usual, faults: [], timeLimitMs: 100 })).toEqual([]);
});

describe('a schedule is refused', () => {
  test('if the time is too short for every kind', () => {
    expect(() => schedule({ ...usual, timeLimitMs: 3000 })).toThrow(
      '6 kinds of faults, each once, do not fit into so short a run: ask for --time-limit 5, or for fewer faults',
    );
    expect(schedule({ ...usual, timeLimitMs: 5000 })).toHaveLength(6);
  });

  test('if the interval is zero', () => {
    expect(() => schedule({ ...usual, intervalMs: 0 })).toThrow('more than 0 s');
    expect(() => schedule({ ...usual, intervalMs: Number.NaN })).toThrow('more than 0 s');
  });

  test('if the cluster does not support a kind', () => {
    const nft = 'nft is not installed';
    const packets = { loss: nft, bandwidth: nft, duplicate: nft, delay: 'the kernel has no netem', reorder: nft };
    const capabilities = { ...able, ...realProcesses, ...packets };
    expect(() => schedule({ ...usual, capabilities })).toThrow(
      'the fault packet is not possible here: nft is not installed; the kernel has no netem; the links of servers stall only in the simulator',
    );
    expect(() => schedule({ ...usual, nodes: ['n1'] })).toThrow(
      'partition is not possible here: it needs more than 1 node',
    );
  });
});
