import { describe, expect, it } from 'vitest';
import { planOfSeed } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { UsageError } from '../../../src/core/errors.ts';
import { systemUnder } from '../../../src/runner/resolve/extensions.ts';
import { KeyValue } from '../../../systems/machines/key-value.ts';
import type { Command, Machine } from '../../../systems/machines/machine.ts';
import type { Json, Response, System } from '../../../src/definitions/protocol.ts';
import { onAnyOrder, type Service } from '../../../systems/services/on-any-order.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { systemUnderTestOf } from '../../search/fuzz/plans.ts';

/** Answers reads from the state of its first command. */
class Frozen extends KeyValue {
  #first: Response | null = null;

  override apply(command: Command): Response {
    const response = super.apply(command);
    if (command.f !== 'read') return response;
    return (this.#first ??= response);
  }
}

/** Whose commands never commute. */
class Lines implements Machine {
  readonly #lines: string[] = [];
  problem = (): null => null;
  apply = ({ f }: Command): Response => ({ type: 'ok', value: this.#lines.push(f) });
  save = (): Json => [...this.#lines];
  restore = (saved: Json): void => void this.#lines.splice(0, Infinity, ...(saved as readonly string[]));
}

const serviceOf = (mutants: Service['mutants']): Service => ({
  name: 'store',
  description: 'a store',
  promise: 'linearizable',
  paper: 'none (2026)',
  workloads: ['register'],
  coverage: ['own-probe'],
  variations: { sessionsMax: [7] },
  mutants,
});
const service = onAnyOrder(
  KeyValue,
  serviceOf([
    { name: 'frozen', broken: 'reads', source: 'here', faults: [], killedBy: 'linearizable', machine: Frozen },
  ]),
);

const planFor = (system: System, seed: number, order?: string, mutant: string | null = null) =>
  planOfSeed(
    {
      systemArgument: system.name,
      system: normalize(system),
      mutant,
      ...(order === undefined ? {} : { settings: { order } }),
    },
    seed,
  );

const orders = ['raft', 'multi-paxos', 'viewstamped', 'epaxos', 'zab', 'pbft', 'hotstuff'];

describe('a service', () => {
  it.each(orders)(
    'keeps its guarantee on %s, where a bug in its machine is also found',
    { tags: ['long'] },
    async (order) => {
      const plan = planFor(service, 1, order);
      const { failures: none, unknown } = await simulate(plan, systemUnderTestOf(plan, service));
      expect({ none, unknown }).toEqual({ none: [], unknown: null });
      const broken = planFor(service, 1, order, 'frozen');
      const { failures } = await simulate(broken, systemUnderTestOf(broken, service));
      expect(failures.map(({ check }) => check)).toContain('linearizable');
    },
  );

  it('takes budget, invariants, faults and settings from the protocol below it', () => {
    const on = (order: string) => systemUnder(normalize(service), { order });
    expect(on('viewstamped').budget?.amnesia?.(5)).toBe(2);
    expect(on('raft').budget?.amnesia).toBeUndefined();
    expect(on('raft').survives).toContain('disk');
    expect(on('viewstamped').survives).not.toContain('disk');
    expect(on('pbft').sizes).toEqual([4, 7]);
    expect(on('multi-paxos').invariants.map(({ name }) => name)).toContain('one-value-a-ballot');
    expect(on('multi-paxos')).toHaveProperty('coverage', expect.arrayContaining(['gap-filled', 'own-probe']));
    expect(on('epaxos')).toMatchObject({ name: 'store', description: 'a store', workloads: ['register'] });
    const { settings } = planFor(service, 1, 'viewstamped');
    expect(Object.keys(settings).sort()).toEqual([
      'checkpointEvery',
      'maxOperationsPerMessage',
      'order',
      'sessionsMax',
    ]);
    expect(settings['sessionsMax']).toBe(7);
  });

  it('is fuzzed on leaderless protocols only if some commands commute, and never on Byzantine ones by default', () => {
    const ordered = onAnyOrder(Lines, serviceOf([]));
    const ordersOf = (system: System): readonly unknown[] => [
      ...new Set(Array.from({ length: 60 }, (_, seed) => planFor(system, seed).settings['order'])),
    ];
    expect(ordersOf(service).toSorted()).toEqual(['epaxos', 'multi-paxos', 'raft', 'viewstamped']);
    expect(ordersOf(ordered).toSorted()).toEqual(['multi-paxos', 'raft', 'viewstamped']);
  });

  it('knows which ordering protocols it supports', () => {
    expect(() => systemUnder(normalize(service), { order: 'chaos' })).toThrow(UsageError);
    expect(() => systemUnder(normalize(service), { order: 'chaos' })).toThrow(
      'no order "chaos" (known: raft, multi-paxos',
    );
  });
});
