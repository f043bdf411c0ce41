/** Assertions inside programs: their lines, their files, and runs with them. */

import { appendFileSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { assertionChecks } from '../../checkers/assertions.ts';
import { invariants } from '../../checkers/crashes.ts';
import { assertionFiles } from '../../src/cluster/assertion-files.ts';
import { withAssertions } from '../../src/cluster/go/antithesis.ts';
import type { ServerMachines } from '../../src/cluster/machines/platform.ts';
import type { Site } from '../../src/cluster/machines/software.ts';
import { watchAssertions } from '../../src/cluster/servers/assertions.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { running } from '../../src/sim/os/process.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import { planOf, runOf } from '../runner/several/plans.ts';
import { withRules } from '../../src/runner/plan/rules.ts';
import { reactions } from '../../src/store/rules.ts';

const lineOf = (fields: object): string =>
  JSON.stringify({
    antithesis_assert: {
      assert_type: 'always',
      message: 'sane',
      hit: true,
      must_hit: true,
      condition: false,
      location: { file: '/home/me/project/server/raft.go', begin_line: 12 },
      ...fields,
    },
  });

/** The events and checks of a node that writes these lines. */
function watch(lines: readonly string[], { node = 'n1', hasDiskFailed = false } = {}) {
  const events: { kind: string; name: string; detail: unknown }[] = [];
  const site = {
    machines: { all: [{ name: node, assertions: { onLine: (read: (line: string) => void) => lines.forEach(read) } }] },
    isOver: () => false,
    emit: (_node: string, kind: string, name: string, detail: unknown) => events.push({ kind, name, detail }),
  } as unknown as Site<ServerMachines>;
  const results = watchAssertions(site, () => hasDiskFailed).results();
  return { events, checks: assertionChecks(results, { isIgnored: false, isPartial: false }) };
}

const eventOfAssertion = (node: string, line: string) => watch([line], { node }).events[0] ?? null;

describe('an assertion', () => {
  it.each([
    ['always', true, [], 'not-checked', true],
    ['always', true, [true], 'passed', true],
    ['always', true, [false, true], 'failed', true],
    ['always', false, [], 'not-checked', false],
    ['sometimes', true, [false], 'not-checked', false],
    ['sometimes', true, [true, false], 'passed', false],
    ['reachability', true, [], 'not-checked', false],
    ['reachability', false, [], 'passed', false],
    ['reachability', false, [true], 'failed', false],
  ])('of the type %s with must_hit %s and the conditions %j is %s', (type, mustHit, conditions, status, isRequired) => {
    const hits = [...conditions.map((condition) => ({ condition })), { hit: false }];
    const lines = hits.map((hit) => lineOf({ assert_type: type, must_hit: mustHit, ...hit }));
    expect(watch(lines).checks).toMatchObject([{ kind: 'assertion', status, isRequired }]);
  });

  it('is not checked if a disk error excuses its failure', () => {
    const { checks } = watch([lineOf({ condition: true }), lineOf({})], { hasDiskFailed: true });
    expect(checks).toMatchObject([{ status: 'not-checked' }]);
  });

  it('is found in merged lines, and the damaged part is reported', () => {
    const line = `${lineOf({}).slice(0, 30)}${lineOf({ message: 'a' })}${lineOf({ message: 'b' })}\0\0`;
    expect(watch([line]).checks.map(({ name }) => name)).toEqual(['a', 'b', 'malformed assertions']);
  });

  it('still fails after more assertions than a run lists', () => {
    const flood = Array.from({ length: 1001 }, (_, i) => lineOf({ message: `row ${i}`, condition: true }));
    expect(watch([...flood, lineOf({})]).checks.slice(1000)).toMatchObject([
      { name: 'sane', status: 'failed' },
      { name: 'surplus assertions', status: 'not-checked' },
    ]);
  });
});

it('an invariant for which no node has responded is required and not checked', () => {
  expect(invariants([], { polled: { responding: [], silent: [] }, assertions: [] }).check([])).toMatchObject({
    isChecked: false,
    checks: [{ status: 'not-checked', isRequired: true }],
  });
});

describe('a line', () => {
  it('with a false "always" or a reached "unreachable" is a violation with its source line', () => {
    expect(eventOfAssertion('n1', lineOf({ details: { term: 3 } }))).toEqual({
      kind: 'violation',
      name: 'sane',
      detail: 'the assertion at server/raft.go:12 is false on n1, with {"term":3}',
    });
    expect(eventOfAssertion('n1', lineOf({ assert_type: 'reachability', must_hit: false, location: 7 }))).toMatchObject(
      {
        detail: 'the assertion was reached on n1',
      },
    );
  });

  it.each([
    [{ assert_type: 'sometimes', condition: true }, true],
    [{ assert_type: 'sometimes' }, false],
    [{ assert_type: 'reachability', condition: true }, true],
    [{ assert_type: 'reachability', hit: false }, false],
  ])('with %o is a probe', (fields, detail) => {
    expect(eventOfAssertion('n1', lineOf(fields))).toEqual({ kind: 'probe', name: 'sometimes: sane', detail });
  });

  it.each([
    ...['', 'null', '[]', '{"antithesis_sdk":{}}', '{"antithesis_assert":3}', lineOf({}).slice(0, -2)],
    ...[{ condition: true }, { condition: [0] }, { hit: false }, { message: 3 }, { assert_type: 'never' }].map(lineOf),
    lineOf({ assert_type: 'reachability', must_hit: undefined }),
    lineOf({ assert_type: 'reachability', must_hit: false, hit: false }),
    lineOf({ message: 'Go application under test compiled with CGO enabled' }),
  ])('that is malformed, or only a declaration, is no event (%#)', (line) => {
    expect(eventOfAssertion('n1', line)).toBeNull();
  });

  it.each([[0], [null], [''], [[]], [{}]])('fails for the condition %j, which is false in Python', (condition) => {
    expect(eventOfAssertion('n1', lineOf({ condition }))?.kind).toBe('violation');
  });

  it('keeps large integers and NaN in its details', () => {
    const line = lineOf({ details: { ids: 'IDS' } }).replace('"IDS"', '[1152921504606846977, NaN]');
    expect(eventOfAssertion('n1', line)?.detail).toContain('[1152921504606846977,"NaN"]');
  });
});

it('the files of real programs are read by whole lines, also after a truncation, and links are not followed', () => {
  const home = mkdtempSync(join(tmpdir(), 'clew-assertions-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const files = assertionFiles(join(home, 'n1'));
  const lines: string[] = [];
  files.onLine((line) => lines.push(line));
  const losses: string[] = [];
  files.onLoss?.((loss) => losses.push(loss));
  const path = files.pathOf(0);
  const after = (write: () => void): readonly string[] => (write(), files.poll?.(), lines.splice(0));
  expect(after(() => writeFileSync(path, 'first\nsec'))).toEqual(['first']);
  expect(after(() => appendFileSync(path, 'ond\n'))).toEqual(['second']);
  expect(after(() => appendFileSync(path, '{}'))).toEqual(['{}']);
  expect(losses).toEqual([]);
  expect(after(() => writeFileSync(path, 'FIRST', { flag: 'r+' }))).toEqual(['FIRST', 'second', '{}']);
  expect(losses).toEqual(['overwritten']);
  expect(after(() => writeFileSync(path, 'third\n'))).toEqual(['third']);
  appendFileSync(path, 'last\nhalf');
  expect(after(() => files.clear?.())).toEqual(['last', 'half']);
  expect(after(() => appendFileSync(path, 'a line after the restart\n'))).toEqual(['a line after the restart']);
  writeFileSync(join(home, 'other'), 'secret\n');
  expect(after(() => symlinkSync(join(home, 'other'), files.pathOf(1)))).toEqual([]);
});

it('a Go build gets the tag only if its SDK needs it and builds without cgo', () => {
  const flags = ['-race', '-tags=a b'];
  expect(withAssertions(flags, 'v0.5.0-default-no-op').flags).toEqual(['-race', '-tags=a,b,enable_antithesis_sdk']);
  expect(withAssertions(flags, 'v0.4.3-default-no-op')).toEqual({
    flags,
    note: expect.stringContaining('cgo') as unknown,
  });
  for (const version of [null, 'v0.9.0']) expect(withAssertions(flags, version)).toEqual({ flags, note: null });
  expect(withAssertions(['-tags=no_antithesis_sdk'], 'v0.9.0-default-no-op').flags).toEqual([
    '-tags=no_antithesis_sdk',
  ]);
});

describe('a simulated program', () => {
  const system = `${import.meta.dirname}/asserting/asserting.clew.ts`;
  const full = { kind: 'disk', node: 'n1', trouble: { kind: 'full' }, atMs: 0, untilMs: 500 } as const;
  const kill = { kind: 'kill', node: 'n1', atMs: 450, untilMs: 500 } as const;
  const plan: RunPlan = { ...planOf('', 'sell@100 sell@200 sell@300 sell@400 sell@900', [full, kill]), system };

  it('fails by each of its assertions, even with a full disk and a restart, and has "sometimes" as coverage', async () => {
    // Listeners write to real files, which nothing can do during a program's turn.
    const onEvent = (): void => expect(running()).toBeNull();
    const { failures, coverage } = await simulate(plan, await systemUnderTestOf(plan), { onEvent });
    expect(failures.map(({ reason }) => reason.replace(/ \(and.*/, ''))).toEqual([
      'the stock is not negative: the assertion at asserting/server.mjs:13 is false on n1, with {"stock":-1}',
      'two items are missing: the assertion at asserting/server.mjs:16 was reached on n1',
    ]);
    expect(coverage).toEqual({ 'sometimes: the last item is sold': 1, 'sometimes: the stock is refilled': 0 });
  });

  it('may assert that its disk never fails', async () => {
    const saving = { ...planOf('', 'sell@100', [full]), system, settings: { saves: true } };
    const lines: string[] = [];
    const { failures } = await simulate(saving, await systemUnderTestOf(saving), {
      onEvent: ({ name }) => void lines.push(name),
    });
    expect(failures).toEqual([]);
    expect(lines).toContainEqual(expect.stringMatching(/^after a disk error: the disk fails/));
  });

  it('passes without invariants', async () => {
    expect((await runOf({ ...plan, without: ['invariants'] })).failures).toEqual([]);
  });

  it('ends at its first violation if its rules say so', async () => {
    const { failures } = await runOf(withRules(plan, reactions.stop));
    expect(failures).toMatchObject([{ check: 'invariants', kind: 'the stock is not negative' }]);
  });
});
