/**
 * Checks the published JSON schemas against what runs write, and against the types (`tsc -p .` compares the fields).
 */

// @module-tag long

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { describe, expect, expectTypeOf, it } from 'vitest';
import { checkKinds } from '../../checkers/checks.ts';
import type { ResultJson } from '../../src/cli/run-output.ts';
import type { Operation, OperationType } from '../../src/history/operation.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { runTest } from '../../src/runner/run-test.ts';
import type { ResultsRecord } from '../../src/store/run.ts';
import operationSchema from '../../src/store/schemas/operation.json' with { type: 'json' };
import outputSchema from '../../src/store/schemas/output.json' with { type: 'json' };
import resultsSchema from '../../src/store/schemas/results.json' with { type: 'json' };
import { clew } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('schemas');

const ajv = new Ajv2020({ allErrors: true, allowUnionTypes: true, strict: true });
const isOperation = ajv.compile(operationSchema);
const isResults = ajv.compile(resultsSchema);
const isOutput = ajv.compile(outputSchema);

/** What is wrong with `value`; an empty list if it fits. */
const problems = (fits: ValidateFunction, value: unknown): readonly string[] => {
  fits(value);
  return (fits.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message ?? ''}`);
};

const parsed = (text: string): unknown => JSON.parse(text);

const runs = [
  ['a valid run of raft', { system: 'raft', faults: ['all'] }],
  ['an invalid run of raft', { system: 'raft', mutant: 'ack-before-sync', runs: 50 }],
  ['a valid run of causal-store', { system: 'causal-store', faults: ['all'], consistency: true }],
  ['an invalid run of causal-store', { system: 'causal-store', mutant: 'no-session', runs: 50 }],
] as const;

describe('the schemas describe', () => {
  it.each(runs)('what %s writes', async (_, options) => {
    const asked = {
      ...options,
      cluster: 'sim',
      timeLimitS: 8,
      seed: 1,
      failFast: true,
      storeDirectory: store,
    } as const;
    const { runs: done, valid } = await runTest(asked, silentObserver, new AbortController().signal);
    expect(valid).toBe(!('mutant' in options));
    const directory = done.at(-1)?.directory ?? '';
    const lines = readFileSync(join(directory, 'history.jsonl'), 'utf8').trimEnd().split('\n').map(parsed);
    expect(lines.length).toBeGreaterThan(10);
    expect(lines.flatMap((line) => problems(isOperation, line))).toEqual([]);
    const results = parsed(readFileSync(join(directory, 'results.json'), 'utf8'));
    expect(problems(isResults, results)).toEqual([]);
  });

  it('what clew test --json and clew replay --json print', async () => {
    const words = ['raft', '--cluster', 'sim', '--time-limit', '2', '--runs', '2', '--faults', 'none', '--json'];
    const test = await clew(['test', ...words, '--store', store]);
    expect(problems(isOutput, parsed(test.stdout))).toEqual([]);
    const replay = await clew(['replay', join(store, 'latest'), '--store', store, '--json']);
    expect(problems(isOutput, parsed(replay.stdout))).toEqual([]);
  });

  it('each kind of check', () => {
    expect(resultsSchema.properties.checks.items.properties.kind.enum).toEqual(checkKinds);
  });

  it('every field of the types, and no other', () => {
    expectTypeOf<keyof typeof operationSchema.properties>().toEqualTypeOf<keyof Operation>();
    expectTypeOf<keyof typeof resultsSchema.properties>().toEqualTypeOf<keyof ResultsRecord>();
    // A replay adds `same`, `outcome` and `variations`, and --nights adds `night`.
    expectTypeOf<keyof typeof outputSchema.properties>().toEqualTypeOf<
      keyof ResultJson | 'same' | 'outcome' | 'variations' | 'night'
    >();
    expectTypeOf<keyof typeof outputSchema.properties.runs.items.properties>().toEqualTypeOf<
      keyof ResultJson['runs'][number]
    >();
    const types: Readonly<Record<OperationType, true>> = { invoke: true, ok: true, fail: true, info: true };
    expect(operationSchema.properties.type.enum).toEqual(Object.keys(types));
  });
});

describe('the schemas reject', () => {
  const operation: Operation = { index: 0, process: 0, type: 'invoke', f: 'read', value: null, time: 0 };
  const results: ResultsRecord = {
    version: 1,
    valid: false,
    reason: 'x',
    checkers: { stats: { valid: false, reason: 'x' } },
    tookMs: { run: 1 },
    hash: null,
  };

  it('a document without a required field', () => {
    expect(problems(isOperation, operation)).toEqual([]);
    expect(problems(isResults, results)).toEqual([]);
    const without = (of: object, name: string) => Object.entries(of).filter(([field]) => field !== name);
    for (const name of Object.keys(operation)) {
      expect(isOperation(Object.fromEntries(without(operation, name))), name).toBe(false);
    }
    for (const name of ['version', 'valid', 'checkers', 'tookMs', 'hash']) {
      expect(isResults(Object.fromEntries(without(results, name))), name).toBe(false);
    }
  });

  it.each([
    { index: -1 },
    { index: 0.5 },
    { process: 'n1' },
    { type: 'done' },
    { time: '0' },
    { key: 5 },
    { error: null },
    { latency: 1 },
  ])('an operation with %o', (wrong) => {
    expect(isOperation({ ...operation, ...wrong })).toBe(false);
  });

  it.each([{ version: 2 }, { valid: 'maybe' }, { checkers: { stats: {} } }, { checkers: [] }, { hash: 5 }])(
    'results with %o',
    (wrong) => {
      expect(isResults({ ...results, ...wrong })).toBe(false);
    },
  );
});
