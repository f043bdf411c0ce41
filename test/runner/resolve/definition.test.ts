/** Mistakes in a user's definition are reported with what to write instead. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { clientMethod, mistakeIn } from '../../../src/cluster/servers/methods.ts';
import { defineSystem } from '../../../src/definitions/define.ts';
import { resultOf } from '../../../src/definitions/operations/helpers.ts';
import { checkDefinition } from '../../../src/runner/resolve/definition.ts';
import { Answers } from '../../../src/cluster/servers/answers.ts';
import { servers } from '../../../systems/index.ts';
import { redis } from '../../../src/sim/servers/redis.ts';

const good = {
  name: 'tickets',
  description: 'gives out tickets',
  survives: [],
  workloads: ['unique-ids'],
  run: () => ({ command: ['node', 'server.ts'] }),
  client: () => ({}),
};
const check = (more: Readonly<Record<string, unknown>>) => () => checkDefinition('/mine.ts', { ...good, ...more });

it.each<[mistake: Readonly<Record<string, unknown>>, says: string]>([
  [{ client: undefined }, '"client" is missing, and has to be a function: write "client: ('],
  [{ sizes: 2 }, '"sizes" is 2, and has to be a list of numbers: write "sizes: [3]"'],
  [
    { workloads: 'append' },
    '"workloads" is "append", and has to be a list of texts: write "workloads: [\'register\']"',
  ],
  [{ run: 'node server.ts' }, '"run" is "node server.ts", and has to be a function'],
  [{ run: () => ['node', 'server.ts'] }, 'has to be an object with "command": write "run: () => ({ command: ['],
  [{ run: () => ({ command: 'node server.ts' }) }, "a list of values: write \"run: () => ({ command: ['node', "],
  [{ needs: { localhost: () => new Response() } }, '"localhost", which has to be a server with a "port"'],
  [{ run: () => ({ command: ['node', 'server.ts'], cwd: 3 }) }, '"run().cwd" is 3, and has to be a text'],
  [{ ready: true }, '"ready" is true, and has to be a function'],
  [{ port: 'http' }, '"port" is "http", and has to be a number: write "port: 8080"'],
  [{ needs: [redis()] }, 'and has to be an object: write "needs: { redis: redis() }"'],
  [{ needs: { redis } }, 'tickets needs "redis", which has to be called: redis()'],
  [{ consistency: 'evental' }, 'unknown model "evental"; did you mean "eventual"?'],
  [{ family: 'leaderles' }, 'unknown family "leaderles"; did you mean "leaderless"?'],
  [{ survives: ['kill', 'partion'] }, '"survives": unknown fault "partion"; did you mean "partition"?'],
  [{ compose: { file: 'compose.yml' } }, '"compose.nodes" is missing, and has to be a list of texts'],
  [{ verify: () => 2 }, 'unknown field "verify": remove it'],
  [{ recoverWithinS: 10 }, 'unknown field "recoverWithinS"; did you mean "recoversWithinS"?'],
  [{ workloads: undefined, worklods: ['set'] }, 'unknown field "worklods"; did you mean "workloads"?'],
])('%o is refused', (mistake, says) => {
  expect(check(mistake)).toThrow(says);
  expect(check(mistake)).toThrow(/^(the definition in \/mine\.ts is wrong: |tickets needs )/);
});

it('values that earlier versions accepted are still accepted', () => {
  for (const system of servers) checkDefinition(system.name, { ...system });
  const own = { port: '8080', ready: null, answersWithinS: null };
  // Without its settings, as Clew first calls it.
  expect(check({ run: () => ({ command: ['node', undefined, NaN] }) })).not.toThrow();
  expect(check({ ...own, startsInOrder: 1, survives: ['my-fault'], sizes: undefined })).not.toThrow();
});

it('impossible results of a client are reported with what is missing', () => {
  expect(mistakeIn(clientMethod('generate'), undefined)).toBe(
    'undefined, expected an id: is an "await" or a "return" missing?',
  );
  expect(mistakeIn(clientMethod('read'), { value: [Promise.resolve(1)] })).toContain('a promise');
  expect(mistakeIn(clientMethod('read'), new Response('1'))).toContain('write "await answer.json()"');
  expect(mistakeIn(clientMethod('dequeue'), new Map())).toContain('write "Object.fromEntries(map)"');
  for (const fine of [undefined, null, 0, [], { a: [1] }, new Date(), NaN])
    expect(mistakeIn(clientMethod('read'), fine)).toBeNull();
  // What a library returns for an update says nothing.
  expect(mistakeIn(clientMethod('append'), new Response('ok'))).toBeNull();
});

it('an empty read is a mistake of the client only if all reads are empty despite updates', () => {
  type Heard = Parameters<Answers['record']>;
  const after = (...heard: readonly Heard[]): string | null => {
    const answers = new Answers();
    for (const one of heard) answers.record(...one);
    return answers.problem();
  };
  const append: Heard = ['append', 'x', {}];
  const nothing = Array.from({ length: 5 }, (): Heard => ['read', 'x', { read: 'nothing' }]);
  expect(after(append, ...nothing)).toMatch(/"read" always returned undefined/);
  expect(after(...nothing)).toBeNull();
  expect(after(append, ['read', 'x', { read: 'value' }], ...nothing)).toBeNull();
  const broken = Array.from({ length: 5 }, (): Heard => ['generate', '', { bug: 'a.json is not a function' }]);
  expect(after(...broken)).toBe('"generate" always threw an error: a.json is not a function');
  expect(after(['generate', '', {}], ...broken)).toBeNull();
  const refused = Array.from({ length: 5 }, (): Heard => ['read', 'x', { bug: 'connect ECONNREFUSED 127.0.0.1:80' }]);
  expect(after(...refused)).toContain('connect to the "host" that is passed to "client"');
  const texts = Array.from({ length: 5 }, (): Heard => ['read', 'x', { read: 'value', value: '7' }]);
  expect(after(['write', 'x', {}, 7], ...texts)).toContain('always returned a string, such as "7"');
  expect(after(['write', 'x', {}, 'seven'], ...texts)).toBeNull();
  expect(after(['write', 'x', {}, 7], ...texts, ['read', 'x', { read: 'value', value: 7 }])).toBeNull();
});

const call = () => null;
const seats = {
  name: 'seats',
  run: good.run,
  operations: { book: { arguments: [fc.nat()], call }, left: { call } },
  promise: class {
    book = undefined;
    left() {
      return 3;
    }
  },
};
Object.assign(seats.promise.prototype, { book: () => 'id' });

it.each<[mistake: Readonly<Record<string, unknown>>, says: string]>([
  [{ operations: {} }, '"operations" has to name the operations that clients can call'],
  [{ operations: { book: { arguments: [fc.nat()] } } }, '"operations.book.call" is missing'],
  [{ operations: { book: { args: [], call } } }, 'unknown field "operations.book.args"'],
  [{ operations: { book: { arguments: [{}], call } } }, 'such as [fc.nat(9)]'],
  [{ operations: { cancel: { call } } }, 'no method "cancel"'],
  [{ operations: { left: { arguments: [resultOf('bok')], call }, book: { call } } }, 'did you mean "book"?'],
  [{ operations: undefined }, '"operations" is missing'],
  [{ promise: 'no seat twice' }, 'has to be a class: write "promise: class'],
  [{ each: 'a show' }, '"each" is "a show", and has to be one word'],
  [{ holds: 'at the end' }, 'did you mean "in the end"?'],
  [{ always: { 'never oversold': { lef: () => true } } }, 'did you mean "left"?'],
  [{ always: { 'never oversold': () => true } }, 'has to be an object: write "always: {'],
  [{ inTheEnd: { 'all gone': true } }, '"inTheEnd.all gone" is true, and has to be a function'],
])('%o of operations is refused', (mistake, says) => {
  const system = (more: object) => () => checkDefinition('/mine.ts', defineSystem({ ...seats, ...more }) as never);
  expect(system({})).not.toThrow();
  expect(system(mistake)).toThrow(says);
});

it('a class without operations gets an error that asks for them', () => {
  const { operations: _, ...others } = seats;
  expect(() => checkDefinition('/mine.ts', defineSystem(others as never) as never)).toThrow('needs "operations"');
});

it('the class is optional, as long as something checks the responses', () => {
  const check = (more: object) => () =>
    checkDefinition('/mine.ts', defineSystem({ ...seats, promise: undefined, ...more }) as never);
  expect(check({ always: { 'never oversold': { left: () => true } } })).not.toThrow();
  expect(check({})).not.toThrow();
  expect(check({ races: false })).toThrow('nothing checks the responses');
  expect(check({ holds: 'own changes' })).toThrow('needs a "promise" class');
});
