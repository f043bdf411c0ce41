/**
 * Under any consistency model, a store that loses or duplicates acknowledged updates is detected, or the verdict says
 * that no read could show it.
 */

import { describe, expect, it } from 'vitest';
import { lattice, transactionLattice } from '../../checkers/spectrum/lattice.ts';
import type { Outcome } from '../../src/runner/execute/outcome.ts';
import { checkersOfLess } from '../../src/runner/resolve/requirements.ts';
import { workloads } from '../../src/workloads/index.ts';
import { runOf, type Manner } from './careless-store.ts';

/** What clients of servers can do, and whether the data shows that something was done twice. */
const served: readonly (readonly [workload: string, showsDoubles: boolean])[] = [
  ['register', false],
  ['append', true],
  ['set', true],
  ['queue', true],
  // It may give out the same element again.
  ['at-least-once', false],
  ['counter', true],
  ['unique-ids', true],
  ['bank', true],
  ['long-fork', false],
  ['txn-list-append', true],
  ['txn-rw-register', false],
  ['txn-repeated-values', false],
  ['txn-predicate', false],
];

const isOfTransactions = (workload: string): boolean => /^(txn|bank|long-fork)/.test(workload);
const modelsOf = (workload: string): readonly string[] =>
  (isOfTransactions(workload) ? transactionLattice : lattice).map(({ model }) => model);

/** What the user is told: that it is wrong, that nothing was decided, or what a valid verdict does not cover. */
function told({ failures, unknown, verdicts }: Outcome): 'invalid' | 'undecided' | 'hidden' | 'valid' {
  if (failures.length > 0) return 'invalid';
  if (unknown !== null) return 'undecided';
  return (verdicts['updates']?.summary ?? '').includes('no read can confirm') ? 'hidden' : 'valid';
}

async function found(workload: string, manner: Manner, models: readonly string[]): Promise<Record<string, string>> {
  const all: Record<string, string> = {};
  for (const consistency of models) all[consistency] = told(await runOf(workload, manner, { consistency }));
  return all;
}

const valid = expect.stringMatching(/^(valid|hidden|undecided)$/) as string;
const notValid = expect.stringMatching(/^(invalid|hidden|undecided)$/) as string;
const all = (models: readonly string[], what: string) => Object.fromEntries(models.map((model) => [model, what]));

it('the table has a row for each workload that server clients support', () => {
  // The clients of "transfers" have sessions, which only protocols know. What has no names is for nodes of Maelstrom (test/maelstrom).
  const others = ['transfers', 'broadcast', 'echo', 'g-counter', 'g-set', 'kafka', 'kafka-txn', 'pn-counter'];
  // These test a service, not a store. The mutants of their bundled systems show that their checkers find bugs.
  const services = [
    ...['kv-sessions', 'kv-fixed-sessions', 'decision', 'binary-decision', 'siblings', 'suspicions', 'chain', 'locks'],
    ...['semaphore', 'mutex', 'crdt', 'deliveries', 'barrier', 'tasks', 'snapshots', 'training'],
  ];
  // It calls no client: test/sim/containers.
  others.push('test-commands');
  // Its guarantees are options of its own: test/workloads/feed.
  others.push('feed');
  // These have a server with replicas: test/servers/sessions.
  others.push('register-sessions', 'set-sessions', 'append-sessions');
  const known = workloads
    .filter(({ name, needs }) => needs !== undefined && ![...others, ...services].includes(name))
    .map(({ name }) => name);
  expect(served.map(([workload]) => workload).sort()).toEqual(known.sort());
});

it('a checker of a workload is dropped only if another replaces it', () => {
  for (const { name, checkers } of workloads) {
    expect([name, checkersOfLess(checkers(1000), { mayLose: false }).length]).not.toEqual([name, 0]);
  }
});

describe.each(served)('%s', (workload, showsDoubles) => {
  const check = async (models: readonly string[]): Promise<void> => {
    expect(await found(workload, 'keeps', models)).toEqual(all(models, valid));
    expect(await found(workload, 'forgets', models)).toEqual(all(models, notValid));
    if (showsDoubles) expect(await found(workload, 'doubles', models)).toEqual(all(models, 'invalid'));
  };
  it('is checked under weak models', () => check(isOfTransactions(workload) ? ['read-committed'] : ['convergence']));
  it('is checked under every model', { tags: ['long', 'exhaustive'], timeout: 120_000 }, () =>
    check(modelsOf(workload)),
  );
});

describe('lists of a system with a weaker guarantee', () => {
  const lists = (manner: Manner, mayLose: boolean) => runOf('append', manner, { consistency: 'eventual', mayLose });

  it('must contain all acknowledged elements, unless the system may lose them', async () => {
    const { failures } = await lists('forgets', false);
    expect(failures).toMatchObject([{ check: 'updates', kind: 'lost' }]);
    expect(failures[0]?.reason).toMatch(/^k\d: \d+ of process \d+ was acknowledged, and no node has it at the end/);
    const excused = await lists('forgets', true);
    expect(excused.failures).toEqual([]);
    expect(excused.verdicts['updates']?.summary).toMatch(/\d+ were lost, which the system's guarantee allows/);
  });

  it('never contain duplicates', async () => {
    expect((await lists('doubles', true)).failures).toMatchObject([{ check: 'updates', kind: 'duplicate' }]);
  });
});
