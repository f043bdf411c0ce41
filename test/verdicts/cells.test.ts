/**
 * Tests Clew by mutation: with default options, it has to fail each broken server and pass each correct one. This is a
 * sample, and test/slow/verdicts has all cells.
 */

import { describe, expect, it } from 'vitest';
import { declarations } from '../../src/runner/resolve/declarations.ts';
import { workloads } from '../../src/workloads/index.ts';
import { protocols } from '../servers/switches/client.ts';
import { fieldCells, forbiddenBugs, nameOf, workloadCells } from './cells.ts';
import { testCells } from './test-cells.ts';

const sample = ['append/standbys/not-atomic', 'barrier/standbys/none'];

it('the table has each workload that a server can have', () => {
  // Moving sessions need replicas that lag: test/servers/sessions has their bugs.
  const names = workloads
    .filter(({ hasMovingSessions }) => hasMovingSessions !== true)
    .flatMap(({ name, needs = [] }) => (needs.length === 0 || protocols.has(name) ? [] : name));
  // Transactions on logs need a server of their own, whose bugs are in broker.test.ts.
  expect([...Object.keys(forbiddenBugs), 'kafka-txn'].toSorted()).toEqual(names.toSorted());
});

it('the table has a bug for each field that asks for a check or a fault', () => {
  // `leave` comes with `join`. Services, which have `promises` and `outageS`, have their own tests, as `dataTypes` and `checkers` have.
  const covered = [
    'workloads',
    'leave',
    'promises',
    'outageS',
    'dataTypes',
    'checkers',
    ...fieldCells.map(({ field }) => field),
  ];
  const asking = Object.entries(declarations).flatMap(([name, { asksFor }]) => (asksFor === 'nothing' ? [] : name));
  expect(new Set(covered)).toEqual(new Set(asking));
});

it('three rotations have each cell once', () => {
  const rotated = [0, 1, 2].flatMap((rotation) => workloadCells(rotation));
  expect(rotated.map(nameOf).toSorted()).toEqual(workloadCells().map(nameOf).toSorted());
});

describe('a sample', { tags: ['long'] }, () => {
  testCells([...workloadCells(), ...fieldCells].filter((cell) => sample.includes(nameOf(cell))));
});
