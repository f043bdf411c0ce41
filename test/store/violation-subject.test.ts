import { describe, expect, it } from 'vitest';
import { renumbered, type Finding } from '../../checkers/finding.ts';
import { validSubject } from '../../src/history/violation-subject.ts';
import type { Operation } from '../../src/history/operation.ts';
import { subjectOfFinding, subjectOfSentence, subjectOfViolation } from '../../src/store/violation-subject.ts';

const nodes = ['n1', 'n2', 'n3'];

describe('a plain sentence', () => {
  it.each(['slot 1', 'slot #1', 'Slot 1', 'slot=1', 'slot: 1', 'slot no. 1', 'slot number 1', '(slot 1)'])(
    'names a slot as "%s"',
    (slot) => {
      expect(subjectOfSentence(`n3 and n1 differ in ${slot}, in ballot 4`, nodes)).toEqual({
        nodes: ['n3', 'n1'],
        slots: [1],
        terms: [4],
        topics: ['slot 1', 'ballot 4'],
      });
    },
  );

  it.each([
    ['n1 learned 5 for k0, and "x" was chosen', { nodes: ['n1'], keys: ['k0'], values: [5, 'x'] }],
    ['it has prepared 6.1 as number 9', { slots: [9], topics: ['number 9'] }],
    ['command 3 of session 77 is lost', { sessions: [77] }],
    ['n1 has committed n2.7 after 250 ms (mine.ts:22:31)', { nodes: ['n1'], topics: ['n2.7'] }],
    ['process 4 read [1,2], which lacks 116 (and 3 more)', { values: [116], missing: [116] }],
    ['saga s10 is half done', { topics: ['saga s10'] }],
  ])('"%s" names only its subject', (sentence, subject) => {
    expect(subjectOfSentence(sentence, nodes)).toEqual(subject);
  });

  it('is read with the words of its system', () => {
    const vocabulary = { keys: ['a+b', 'cart'], topics: ['lease', 'vote'], slotName: 'decree' };
    expect(subjectOfSentence('two leases on a+b: command 2 is decree 8', nodes, vocabulary)).toEqual({
      keys: ['a+b'],
      slots: [8],
      topics: ['command 2', 'decree 8', 'lease'],
    });
  });
});

it('the sentence of a violation with fields is not read', () => {
  const record = { time: 0, node: 'n2', kind: 'violation', name: 'x', detail: 'n3 has k1 in slot 9' };
  expect(subjectOfViolation({ ...record, subject: { slots: [1] } }, nodes)).toEqual({ nodes: ['n2'], slots: [1] });
  expect(subjectOfViolation(record, nodes)).toMatchObject({ nodes: ['n2', 'n3'], keys: ['k1'], slots: [9] });
});

it('a subject keeps a copy of its well-formed fields', () => {
  const [live, circular]: [number[], unknown[]] = [[1], []];
  circular.push(circular);
  const subject = validSubject({ slots: 3, keys: ['k', 'k', null], values: [live, circular, undefined], more: [1] });
  live.push(2);
  expect(subject).toEqual({ keys: ['k'], values: [[1]] });
});

describe('a finding', () => {
  const invocation: Operation = {
    index: 4,
    time: 0,
    process: 0,
    type: 'invoke',
    f: 'read',
    key: 'k1',
    value: null,
    node: 'n2',
  };
  const calls = new Map([[4, { invocation, completion: null }]]);
  const finding: Finding = { kind: 'lost', reason: 'the read lacks 116', operation: 4, others: [] };
  const ofOperations = { keys: ['k1'], nodes: ['n2'], operations: [4] };

  it('takes from its operations what it does not state', () => {
    expect(subjectOfFinding(finding, calls)).toEqual({ ...ofOperations, values: [116], missing: [116] });
    expect(subjectOfFinding({ ...finding, subject: { values: [7] } }, calls)).toEqual({ ...ofOperations, values: [7] });
  });

  it('is renumbered with its subject', () => {
    expect(renumbered({ ...finding, subject: { operations: [4] } }, (i) => i + 1).subject).toEqual({ operations: [5] });
  });
});
