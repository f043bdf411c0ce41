/** A run in which every untrusted text tries to inject markup, a script, or a terminal escape sequence. */

import type { Picture } from '../../checkers/picture.ts';
import { compose } from '../../checkers/verdict.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { RunData } from '../../src/store/read.ts';
import type { TestRecord } from '../../src/store/run.ts';
import { sampleRun } from './sample-run.ts';
import { findingOf } from '../../checkers/linearizability/finding.ts';

/** `where` shows up beside each, so that a failing test says which text came through. */
export const hostile = (where: string): string =>
  `\u001b[31m\u202e\uffff\ud800${where}</script></style></title></svg></pre>--><script>hacked('${where}')</script><img src=x onerror="hacked('${where}')">"'\`&amp;]]>|`;

/** Every place that a hostile text was put into. */
export const places = [
  'key',
  'value',
  'error',
  'f',
  'node',
  'log',
  'detail',
  'probe',
  'shape',
  'kind',
  'reason',
  'explanation',
  'state',
  'checker',
  'evidence',
  'column',
  'system',
  'mutant',
  'workload',
  'setting',
  'command',
  'last words',
  'note',
  'directory',
  'message',
  'client',
  'picture',
  'decision',
] as const;

export function hostileRun(): RunData {
  const base = sampleRun();
  const node = hostile('node');
  const nodes = [node, 'n2'];
  const key = hostile('key');
  const entries: readonly Omit<Operation, 'index'>[] = [
    { process: 'nemesis', type: 'invoke', f: `start-${hostile('kind')}`, value: { id: 1 }, time: 1e9 },
    {
      process: 'nemesis',
      type: 'info',
      f: `start-${hostile('kind')}`,
      value: { id: 1, shape: hostile('shape'), done: { nodes: [node] } },
      time: 1.1e9,
    },
    { process: 0, type: 'invoke', f: 'write', key, value: hostile('value'), time: 2e9, node },
    { process: 0, type: 'ok', f: 'write', key, value: hostile('value'), time: 2.1e9, node },
    { process: 1, type: 'invoke', f: hostile('f'), key, value: null, time: 2.2e9, node },
    { process: 1, type: 'info', f: hostile('f'), key, value: null, error: hostile('error'), time: 2.3e9, node },
    { process: 0, type: 'invoke', f: 'read', key, value: null, time: 2.4e9, node },
    { process: 0, type: 'ok', f: 'read', key, value: hostile('value'), time: 2.5e9, node },
    {
      process: 'nemesis',
      type: 'info',
      f: `stop-${hostile('kind')}`,
      value: { id: 1, evidence: { effect: 'absent', detail: hostile('detail') } },
      time: 3e9,
    },
  ];
  const history = entries.map((entry, index): Operation => ({ index, ...entry }));
  const failure = {
    key,
    completion: 7,
    invocation: 6,
    explanation: hostile('explanation'),
    states: [hostile('state')],
    paths: [{ order: [2, 4], state: hostile('state') }],
    around: [2, 4, 6],
  };
  const checkers = {
    linearizable: {
      valid: false,
      reason: hostile('reason'),
      model: 'register',
      method: 'search',
      operations: 3,
      parts: { valid: 0, invalid: 1, unknown: 0 },
      failures: [failure],
      findings: [findingOf({ ...failure, prefix: { smallest: true } } as never)],
      undecided: [],
    },
    [hostile('checker')]: {
      valid: false,
      reason: hostile('reason'),
      [hostile('column')]: [{ [hostile('column')]: hostile('evidence') }],
      plain: hostile('evidence'),
    },
  };
  const text = hostile('picture');
  const mark = { name: text, state: text, label: text, from: 1e9, operations: [2, 99] };
  const drawn: Picture = {
    title: text,
    legend: text,
    states: { [text]: 'red' },
    lanes: [{ name: text, marks: [mark, { ...mark, to: 2e9 }] }],
  };
  return {
    directory: `/store/${hostile('directory')}`,
    test: {
      ...base.test,
      system: hostile('system'),
      mutant: hostile('mutant'),
      workload: hostile('workload'),
      nodes,
      settings: { [hostile('setting')]: hostile('setting') },
      colours: { [hostile('kind')]: '#fff" onload="hacked(1)' },
      command: hostile('command'),
      dependencies: { title: text, legend: text, states: { [text]: 'green' } },
      // Words that are none draw nothing.
      blocks: { title: 7, states: null },
      activities: 'none',
    } as unknown as TestRecord,
    history,
    decisions: [
      {
        time: 1e9,
        node,
        kind: 'gauge',
        name: 'comes-after',
        detail: {
          name: `${hostile('decision')}.1`,
          state: text,
          command: { f: text, key, value: [text] },
          touches: [text],
        },
      },
    ],
    trace: [
      { time: 0, node, kind: 'probe', name: 'role', detail: hostile('probe') },
      { time: 2.4e9, node, kind: 'log', name: hostile('log') },
      { time: 2.45e9, node, kind: 'crash', name: hostile('log') },
    ],
    course: [
      { time: 0, node, kind: 'start', name: '1' },
      { time: 0, node, kind: 'probe', name: 'role', detail: hostile('probe') },
      { time: 1e9, node, kind: 'send', name: 'n2', detail: { type: hostile('message'), term: 1 } },
      { time: 1.1e9, node: 'n2', kind: 'deliver', name: node, detail: { type: hostile('message'), term: 1 } },
      {
        time: 2e9,
        node,
        kind: 'request',
        name: hostile('client'),
        detail: { body: { f: hostile('f') }, latencyMs: 1 },
      },
      { time: 2.1e9, node, kind: 'log', name: hostile('log') },
    ],
    results: {
      version: 1,
      ...compose(checkers),
      tookMs: { [hostile('setting')]: 1 },
      hash: hostile('setting'),
      pictures: [drawn, { ...drawn, lanes: 'none' } as unknown as Picture, 7 as unknown as Picture],
    },
    explanation: null,
    logs: [{ node, path: `${hostile('last words')}/log.jsonl`, tail: [hostile('last words')] }],
    notes: [hostile('note')],
  };
}
