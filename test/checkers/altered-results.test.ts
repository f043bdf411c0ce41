/**
 * Alters each result, argument and key of a valid history, for every bundled model and data checker. The history must
 * then not pass without a warning, unless the alteration is listed here with the reason. Clients and nodes must matter
 * exactly where that is listed.
 */

import { expect, test } from 'vitest';
import { isAcknowledgement } from '../../checkers/models/vocabulary.ts';
import { equal, fieldsOf, isList, jsonText, type Json } from '../../src/core/json.ts';
import type { History, Operation } from '../../src/history/operation.ts';
import { sequentialTraining } from '../../src/workloads/training/sequential.ts';
import { checkAs, historyOf, key, large, verdictOf, type Call, type Subject } from './results.ts';

interface Case {
  readonly calls: readonly Call[];
  /** By reason. `add 1` replaces the result of an add by 1, and `take .id` changes that part of a result. */
  readonly unnoticed?: Readonly<Record<string, readonly string[]>>;
}

const same = 'it is another way to write the same result';
const silent = 'it says only that the operation succeeded';

// prettier-ignore
const register: Case = {
  calls: [['write', 3], ['cas', [3, 4], true], ['cas', [3, 5], false], ['read', null, 4]],
  unnoticed: { [same]: ['cas null', 'cas 1', 'cas 0'] },
};

// prettier-ignore
const container = (insert: string, remove: string, peek = 'peek'): Case => ({
  calls: [[insert, 3], [insert, 4, false], [peek, null, 3], ['size', null, 1], ['is-empty', null, false], [remove, null, 3], [remove, null, null]],
  unnoticed: { [same]: ['is-empty 0', `${remove} false`] },
});

// prettier-ignore
const lock: Case = {
  calls: [['release', null, false], ['acquire', null], ['release', null], ['lock', null, { fence: 5 }], ['unlock', null]],
  unnoticed: {
    [silent]: ['lock null', 'lock true', 'lock 1'],
    'these locks promise nothing about fences': ['lock .fence'],
    [same]: ['acquire 1', 'release 1', 'unlock 1'],
    'a lock may stay held in the end': ['unlock false'],
  },
};

// prettier-ignore
const tokens: readonly Call[] = [['acquire', null, large], ['release', large], ['acquire', null, large + 1n], ['release', large + 1n]];
// prettier-ignore
const elements: readonly Call[] = [['add', 3], ['read', null, [3]]];
// prettier-ignore
const queue: readonly Call[] = [['enqueue', 3], ['enqueue', 4], ['dequeue', null, 3], ['drain', null, [4]]];
// prettier-ignore
const sums: readonly Call[] = [['add', 5], ['subtract', 2], ['read', null, 3]];
const twice = (call: Call): readonly Call[] => [call, call];

/** A new model or checker does not compile until it has a case. */
// prettier-ignore
const cases: Readonly<Record<Subject, Case>> = {
  '--model register': register,
  '--model cas-register': register,
  '--model multi-register': {
    calls: [['write', { x: 3 }], ['txn', [['r', 'x', null], ['w', 'y', 4]], [['r', 'x', 3], ['w', 'y', 4]]], ['read', { y: null }, { y: 4 }]],
  },
  '--model kv': {
    calls: [
      ['put', 'a'], ['append', 'b'], ['cas', ['ab', 'c']], ['get', null, 'c'], ['delete', null], ['put-if-absent', 'd', true],
      ['contains', null, true], ['get-and-put', 'e', 'd'], ['get-and-delete', null, 'e'], ['delete-if-there', null, false],
      ['request', { then: [['put', key, 'f'], ['get', key]] }, { ok: true, revision: 20, results: [null, { value: 'f', version: 1 }] }],
    ],
    unnoticed: {
      [same]: ['cas 1', 'put-if-absent null', 'contains 1', 'delete-if-there 0'],
      [silent]: ['request null'],
      'revisions may have gaps': ['request .revision'],
    },
  },
  '--model append-list': {
    calls: [['append', 3], ['read', null, [3]]],
  },
  '--model counter': {
    calls: [['add-and-get', large, large], ['get-and-add', -large, large], ...sums],
  },
  '--model set': {
    calls: [['add', 3, true], ['insert', 3, false], ['contains', 3, true], ['read', null, [3]], ['remove', 3, true], ['delete', 3, false]],
    unnoticed: {
      [same]: ['add 1', 'contains 1', 'remove 1', 'delete 0'],
      [silent]: ['add null', 'insert null', 'remove null', 'delete null'],
    },
  },
  '--model fifo-queue': container('enqueue', 'dequeue'),
  '--model unordered-queue': container('enqueue', 'dequeue'),
  '--model stack': container('push', 'pop'),
  '--model deque': container('push-back', 'pop-front', 'peek-back'),
  '--model priority-queue': container('insert', 'delete-min'),
  '--model mutex': lock,
  '--model reentrant-mutex': { ...lock, unnoticed: { ...lock.unnoticed, 'its owner may lock it again': ['release false'] } },
  '--model semaphore': lock,
  '--model fenced-lock': {
    calls: tokens,
    unnoticed: {
      [same]: ['release 1'],
      'the tokens still grow': ['acquire 0', 'acquire 1', 'acquire 7', 'acquire large', 'acquire +1'],
      'a lock may stay held in the end': ['release false'],
    },
  },
  '--model leased-lock': {
    calls: tokens,
    unnoticed: {
      [same]: ['release 1'],
      'the tokens still grow': ['acquire 0', 'acquire 1', 'acquire 7', 'acquire large', 'acquire +1'],
      'the holder of a lease is unknown': ['acquire false', 'release false'],
    },
  },
  '--model guarded-register': {
    calls: [['write', { token: large, value: 3 }], ['write', { token: large - 1n, value: 4 }, false], ['read', null, { token: large, value: 3 }]],
  },
  '--checker set': {
    calls: elements,
    unnoticed: {
      [same]: ['add 1'],
      'the checker does not know when an element was there already': ['add false'],
    },
  },
  '--checker set-full': {
    calls: elements,
    unnoticed: {
      [same]: ['add 1'],
      'the checker does not know when an element was there already': ['add false'],
    },
  },
  '--checker queue': {
    calls: queue,
    unnoticed: {
      [same]: ['enqueue 1'],
      'only total-queue looks for lost elements': ['dequeue null', 'dequeue false', 'drain null', 'drain false'],
    },
  },
  '--checker total-queue': {
    calls: queue,
    unnoticed: { [same]: ['enqueue 1'] },
  },
  '--checker counter': {
    calls: sums,
    unnoticed: { [same]: ['add 1', 'subtract 1'] },
  },
  '--checker pn-counter': {
    calls: sums,
    unnoticed: { [same]: ['add 1', 'subtract 1'] },
  },
  '--checker echo': {
    calls: [['echo', 3, 3]],
  },
  '--checker kafka': {
    calls: [['assign', ['p']], ['send', [['send', 'p', 3]], [['send', 'p', [0, 3]]]], ['poll', [['poll']], [['poll', { p: [[0, 3]] }]]]],
    unnoticed: {
      [same]: ['assign 1'],
      [silent]: ['send null'],
      'a poll needs no recorded assignment': ['assign false'],
    },
  },
  '--checker unique-ids': {
    calls: [['generate', null, 3]],
    unnoticed: { 'any new value is an id': ['generate true', 'generate 0', 'generate 1', 'generate 7', 'generate 0.5', 'generate "?"', 'generate ["?"]', 'generate {"?":"?"}', 'generate large', 'generate +1'] },
  },
  '--checker bank': {
    calls: [['read', null, [0.5, 0.1]], ['transfer', { from: 0, to: 1, amount: 0.1 }], ['read', null, [0.4, 0.2]]],
    unnoticed: {
      [same]: ['transfer 1'],
      'the checker compares totals, which no transfer changes': ['transfer false'],
    },
  },
  '--checker transfers': {
    calls: [['transfer', { id: 1, from: 'a', to: 'b', amount: 1 }], ['read', null, { transfers: [1], balances: { a: 9 } }]],
    unnoticed: { [same]: ['transfer 1'] },
  },
  '--checker long-fork': {
    calls: [['write', [['w', 'x', 3]]], ['read', [['r', 'x', null]], [['r', 'x', 3]]]],
    unnoticed: {
      [same]: ['write 1'],
    },
  },
  '--checker causal-reverse': {
    calls: [['write', 3], ['write', 4], ['read', null, [3, 4]]],
    unnoticed: {
      [same]: ['write 1'],
      'the checker looks only for a missing earlier write': ['write false', 'read null'],
    },
  },
  '--checker monotonic': {
    calls: [['inc', null, { x: large }], ['read', null, { x: large }]],
    unnoticed: {
      [silent]: ['inc null', 'read null'],
      'the key still grows': ['read .x'],
    },
  },
  '--checker g2': {
    calls: [['insert', [3, null]]],
    unnoticed: { [same]: ['insert 1'] },
  },
  '--checker holders': {
    calls: tokens.toSpliced(1, 0, ['renew', large]),
    unnoticed: {
      [same]: ['renew 1', 'release 1'],
      [silent]: ['acquire null', 'acquire true'],
      'the tokens still grow': ['acquire 0', 'acquire 1', 'acquire 7', 'acquire 0.5'],
      'a refusal adds no holder': ['acquire false', 'renew false', 'release false'],
    },
  },
  '--checker crdt': {
    calls: [['add', { id: 1, element: 'a' }, { seen: [1], state: ['a'] }], ['read', null, { seen: [1], state: ['a'] }]],
    unnoticed: {
      [silent]: ['add null', 'add true', 'add 1'],
      'a state is judged by the updates that its replica has seen, whatever their outcome': ['add false'],
    },
  },
  '--checker deliveries': {
    calls: [['send', 3], ['read', null, { order: 'total', delivered: [3] }]],
    unnoticed: { [same]: ['send 1'] },
  },
  '--checker barrier': {
    calls: [['enter', 1, 1], ['enter', 1, 2]],
    unnoticed: { 'generations may also count from 0': ['enter 0'] },
  },
  '--checker tasks': {
    calls: [['enqueue', 3], ['take', null, { id: 1, lease: 1, attempt: 1, value: 3 }], ['done', { id: 1, lease: 1 }], ['count', null, 0]],
    unnoticed: {
      [same]: ['enqueue 1', 'done 1'],
      'only attempts at the same task are compared': ['take .attempt'],
      'a count serves only to show that the queue is empty': ['count 1', 'count 7', 'count +1'],
    },
  },
  '--checker snapshots': {
    calls: [['snapshot', null, { n1: { held: 97 }, n2: { held: 100, moving: { n1: 3 } } }]],
  },
  '--checker training': {
    calls: [['read', null, { workers: 1, step: 1, parameters: [...sequentialTraining(1)(1)] }]],
  },
  '--checker watch': {
    calls: [
      ['put', 5, { revision: 1, isDone: true }], ['get', null, { revision: 1, modified: 1, value: 5 }],
      ['watch', null, { from: 1, next: 2, changes: [[1, key, 5]] }],
    ],
  },
  '--checker feed': {
    calls: [
      ['change', { changes: [[key, 5]] }, [[1, key, 5]]], ['read', null, 5],
      ['watch', null, [{ stream: 1, messages: [{ changes: [[1, key, 5]] }] }]], ['compact', { before: 1 }],
    ],
    unnoticed: {
      [same]: ['compact 1'],
      [silent]: ['change null'],
      'a stream may have any name': ['watch .0.stream'],
      'no stream depends on that compaction': ['compact false'],
    },
  },
  '--checker all-or-compensated': {
    calls: [['saga', { saga: 's', steps: [['a', 1]] }], ...twice(['read', null, { a: { left: 1, taken: { 's/0': 1 } } }])],
    unnoticed: { [same]: ['saga 1'] },
  },
};

type Alteration = readonly [label: string, result: Json];

const replacements: readonly Alteration[] = [
  ...[null, true, false, 0, 1, 7, 0.5, '?', ['?'], { '?': '?' }].map((value): Alteration => [jsonText(value), value]),
  ['large', 2n * large],
];

/** `value` with one scalar in it changed a little, for each of them. */
function smallChanges(value: Json, path = ''): readonly Alteration[] {
  if (typeof value === 'number') return [[path || '+1', value + 1]];
  if (typeof value === 'bigint') return [[path || '+1', value + 1n]];
  if (typeof value !== 'object' || value === null)
    return path === '' ? [] : [[path, typeof value === 'boolean' ? !value : '?']];
  return Object.entries(value).flatMap(([name, part]) =>
    smallChanges(part, `${path}.${name}`).map(([label, changed]): Alteration => [
      label,
      isList(value) ? value.with(Number(name), changed) : { ...value, [name]: changed },
    ]),
  );
}

function alterationsOf([, input, output]: Call): readonly Alteration[] {
  const all = [...replacements, ...smallChanges(output === undefined ? input : output)];
  // One acknowledgement in place of another is no alteration.
  return all.filter(([, result]) =>
    output === undefined ? !isAcknowledgement(input, result) : !equal(output, result),
  );
}

test.each(Object.entries(cases) as [Subject, Case][])(
  '%s notices each altered result that is not listed',
  (subject, { calls, unnoticed = {} }) => {
    expect(verdictOf(subject, calls)).toMatchObject({ valid: true });
    const passed = calls.flatMap((call, i) => {
      const [f, input] = call;
      return alterationsOf(call)
        .filter(([, result]) => verdictOf(subject, calls.with(i, [f, input, result])).valid === true)
        .map(([label]) => `${f} ${label}`);
    });
    expect(new Set(passed)).toEqual(new Set(Object.values(unnoticed).flat()));
  },
);

const subjects = Object.keys(cases) as Subject[];

/** Values of other types, small changes, and each field under an unknown name. */
function alteredArguments(input: Json): readonly Alteration[] {
  const renamed = Object.keys(fieldsOf(input)).map((name): Alteration => {
    const { [name]: value = null, ...rest } = fieldsOf(input);
    return [`renamed ${name}`, { ...rest, '?': value }];
  });
  return [['string', '?'], ['object', { '?': '?' }], ...smallChanges(input), ...renamed];
}

const withCall = (history: History, call: number, change: Partial<Operation>): History =>
  history.map((operation, i) => (i >> 1 === call ? { ...operation, ...change } : operation));

const refused = 'the call was refused or found nothing, which is still right';
const unread = 'the argument is not read';
const oneLog = 'all keys are checked together';
const placeholder = 'the result says what was read';
const byProcess = 'a holder is known by its process';
const anyArgument = (...names: readonly string[]) => names.flatMap((f) => [`${f} string`, `${f} object`]);

const ofContainer = (insert: string, remove: string): Case['unnoticed'] => ({
  [refused]: [...anyArgument(insert), `${insert} +1`, `${insert} key`, `${remove} key`],
});
const ofLock = { [refused]: ['release key'], [unread]: anyArgument('acquire', 'release', 'lock', 'unlock') };
const ofTokens = { [unread]: [...anyArgument('acquire', 'release')] };

/** By reason. `add key` moves an add to another key, and the others alter its argument. */
// prettier-ignore
const unnoticedInvocations: Partial<Record<Subject, Case['unnoticed']>> = {
  '--model register': { [refused]: ['cas .1', 'cas key'] },
  '--model cas-register': { [refused]: ['cas .1', 'cas key'] },
  '--model multi-register': { [placeholder]: ['read .y', 'txn .0.2'] },
  '--model kv': {
    'it may repeat the result, which is the deleted value': anyArgument('delete'),
    [refused]: ['delete-if-there key'],
    'a request names its own keys': ['request key'],
  },
  '--model set': { [refused]: [...anyArgument('delete'), 'delete +1', 'delete key'] },
  '--model fifo-queue': ofContainer('enqueue', 'dequeue'),
  '--model unordered-queue': ofContainer('enqueue', 'dequeue'),
  '--model stack': ofContainer('push', 'pop'),
  '--model deque': ofContainer('push-back', 'pop-front'),
  '--model priority-queue': ofContainer('insert', 'delete-min'),
  '--model mutex': ofLock,
  '--model reentrant-mutex': ofLock,
  '--model semaphore': { [refused]: [...anyArgument('release'), 'release key'] },
  '--model fenced-lock': ofTokens,
  '--model leased-lock': { ...ofTokens, 'the holder of a lease is unknown': ['acquire key', 'release key'] },
  '--model guarded-register': {
    [refused]: [...anyArgument('write'), 'write .token', 'write .value', 'write key', 'write renamed token', 'write renamed value'],
  },
  '--checker queue': { [unread]: anyArgument('dequeue') },
  '--checker total-queue': { [unread]: anyArgument('dequeue') },
  '--checker kafka': {
    [oneLog]: ['assign key', 'send key', 'poll key'],
    [placeholder]: anyArgument('poll'),
    'a poll needs no recorded assignment': ['assign .0', 'assign string'],
  },
  '--checker bank': {
    'the checker compares totals, which no transfer changes': [
      ...anyArgument('transfer'), 'transfer key', ...['from', 'to', 'amount'].flatMap((name) => [`transfer .${name}`, `transfer renamed ${name}`]),
    ],
  },
  '--checker transfers': { 'the read does not show that account': ['transfer .to'] },
  '--checker long-fork': { [placeholder]: [...anyArgument('read'), 'read .0.0', 'read .0.2'] },
  '--checker monotonic': { [placeholder]: anyArgument('inc', 'read'), 'one call alone has an order': ['inc key', 'read key'] },
  '--checker g2': { 'only the number of inserts for a key counts': [...anyArgument('insert'), 'insert .0', 'insert .1'] },
  '--checker holders': {
    [byProcess]: [...anyArgument('renew', 'release'), 'release +1'],
    'no lock gets a second holder': ['acquire key', 'renew key', 'release key'],
  },
  '--checker tasks': { 'the other queue is empty too': ['count key'] },
  '--checker watch': { [oneLog]: ['watch key'], 'a poll may return more keys than it watches': ['watch string'] },
  '--checker feed': {
    [oneLog]: ['change key', 'compact key', 'watch key'],
    [placeholder]: anyArgument('watch'),
    'no stream depends on that compaction': ['compact .before'],
  },
};

test.each(subjects)('%s notices each altered argument or key that is not listed', (subject) => {
  const { calls } = cases[subject];
  const passed = calls.flatMap(([f, input, output], i) => {
    const withArguments = alteredArguments(input).map(([label, argument]) => {
      const call: Call = output === undefined ? [f, argument] : [f, argument, output];
      return [label, historyOf(calls.with(i, call))] as const;
    });
    const withKey = calls.length > 1 ? [['key', withCall(historyOf(calls), i, { key: `${key}0` })] as const] : [];
    return [...withArguments, ...withKey].flatMap(([label, history]) => {
      const { valid, warning, checks = [] } = checkAs(subject, history);
      const isSilent = valid === true && warning === undefined && checks.every(({ status }) => status === 'passed');
      return isSilent ? `${f} ${label}` : [];
    });
  });
  expect(new Set(passed)).toEqual(new Set(Object.values(unnoticedInvocations[subject] ?? {}).flat()));
});

/** The valid history, and for each call one in which its result is a violation, all at one node. */
function decidedHistories(subject: Subject): readonly History[] {
  const { calls } = cases[subject];
  const wrong = calls.map((call, i) =>
    alterationsOf(call)
      .map(([, result]) => calls.with(i, [call[0], call[1], result]))
      .find((altered) => verdictOf(subject, altered).valid === false),
  );
  return [calls, ...wrong, ...(origins[subject]?.histories ?? [])]
    .filter((some) => some !== undefined)
    .map((some) => historyOf(some).map((operation) => ({ ...operation, node: 'n1' })));
}

interface Origins {
  /** Why the verdict depends on the client of a call, or on its node. */
  readonly process?: string;
  readonly node?: string;
  /** Further histories, which show that. */
  readonly histories?: readonly (readonly Call[])[];
}

const lastRead = 'the last read of each node is final';
const owner = 'only the holder releases';
const trained = (step: number): Call => ['read', null, { workers: 1, step, parameters: sequentialTraining(1)(step) }];
const lateElement: Origins = { node: lastRead, histories: [elements.toSpliced(1, 0, ['read', null, []])] };

// prettier-ignore
const origins: Partial<Record<Subject, Origins>> = {
  '--model reentrant-mutex': { process: owner },
  '--model fenced-lock': { process: owner },
  '--checker set': lateElement,
  '--checker set-full': lateElement,
  '--checker pn-counter': { node: lastRead, histories: [sums.toSpliced(2, 0, ['read', null, 5])] },
  '--checker holders': { process: owner },
  '--checker kafka': { process: 'each consumer has its position', histories: [cases['--checker kafka'].calls.flatMap((call) => (call[0] === 'poll' ? twice(call) : [call]))] },
  '--checker watch': { process: 'each watcher resumes where it stopped', histories: [cases['--checker watch'].calls.flatMap((call) => (call[0] === 'watch' ? twice(call) : [call]))] },
  '--checker transfers': { node: 'a node keeps what it has accepted', histories: [cases['--checker transfers'].calls.with(1, ['read', null, { transfers: [] }])] },
  '--checker crdt': { node: 'a replica has seen its own updates', histories: [[['add', 'a'], ['read', null, []]]] },
  '--checker deliveries': { node: lastRead, histories: [cases['--checker deliveries'].calls.toSpliced(1, 0, ['read', null, { delivered: [] }])] },
  '--checker training': { node: 'only another worker may be at an earlier step', histories: [[trained(2), trained(1)]] },
};

test.each(subjects)('%s depends on the client and the node of a call exactly if that is listed', (subject) => {
  const histories = decidedHistories(subject);
  const matters = (change: Partial<Operation>): boolean =>
    histories.some((history) => {
      const { valid } = checkAs(subject, history);
      const altered = Array.from({ length: history.length / 2 }, (_, call) => withCall(history, call, change));
      return altered.some((other) => checkAs(subject, other).valid !== valid);
    });
  const { process, node } = origins[subject] ?? {};
  expect({ process: matters({ process: 1 }), node: matters({ node: 'n2' }) }).toEqual({
    process: process !== undefined,
    node: node !== undefined,
  });
  // Their names never matter.
  for (const history of histories) {
    const renamed = history.map((operation) => ({ ...operation, process: 70_000, node: 'constructor' }));
    expect(checkAs(subject, renamed).valid).toBe(checkAs(subject, history).valid);
  }
});
