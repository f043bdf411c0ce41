/** Compares Clew's Redis with the real one. */

// @module-tag long

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { findTool } from '../../../src/cluster/tools.ts';
import { random } from '../../../src/core/random.ts';
import { setClock, startServer, type Server } from './redis-client.ts';
import { drawCommand } from './redis-commands.ts';
import { scripts } from './redis-scripts.ts';

const servers: Server[] = [];
async function start(...given: Parameters<typeof startServer>): Promise<Server> {
  const server = await startServer(...given);
  servers.push(server);
  return server;
}
afterEach(async () => {
  const ended = servers.splice(0);
  await Promise.all(ended.map((server) => server.kill()));
  for (const { directory } of ended) rmSync(directory, { recursive: true, force: true });
});

/** Lists whose order Redis leaves open are sorted. A command with two errors may get either reply. */
function comparable(answer: unknown, isOrdered: boolean): unknown {
  if (Array.isArray(answer)) {
    const items = answer.map((item) => comparable(item, isOrdered));
    return isOrdered ? items : items.map((item) => JSON.stringify(item)).sort();
  }
  return String(answer).replace(/^-(?:ERR|WRONGTYPE) .*/, 'error');
}

/** In the year 2100. */
const farFutureS = 4_102_444_800;

/** The two servers get a command at different times, so its time to live becomes a date. Invalid times stay. */
function withAbsoluteTimes(words: readonly string[]): readonly string[] {
  const [name, key = '', time = '', ...rest] = words;
  const isTime = (word = ''): boolean => /^[1-9]\d{0,8}$/.test(word);
  const dateAfter = (seconds: number): string => String(farFutureS + seconds);
  if (name === 'ttl') return words.with(0, 'expiretime');
  if (name === 'expire' && isTime(time)) return ['expireat', key, dateAfter(Number(time)), ...rest];
  if (name === 'setex' && isTime(time) && rest.length === 1)
    return ['set', key, ...rest, 'EXAT', dateAfter(Number(time))];
  const option = words.findIndex((word, i) => ['EX', 'PX'].includes(word) && isTime(words[i + 1]));
  if (name !== 'set' || option < 0) return words;
  const seconds = Number(words[option + 1]) / (words[option] === 'PX' ? 1000 : 1);
  return words.toSpliced(option, 2, 'EXAT', dateAfter(seconds));
}

const unordered = /^(?:smembers|sunion|sinter|sdiff|spop|keys|scan|hgetall|hkeys|hvals|exec)$/;

it.skipIf(findTool('redis-server') === null).each([2, 3] as const)(
  'random commands and scripts get the same replies as from the real Redis in RESP%i',
  async (protocol) => {
    const [real, own] = await Promise.all([start('real', protocol), start('own', protocol)]);
    const evals = scripts.map((script) => ['eval', script, '1', 'key', '5']);
    const [returned, same] = await Promise.all([real.askAll(evals), own.askAll(evals)]);
    for (const [i, script] of scripts.entries()) expect(same[i], script).toEqual(returned[i]);

    const source = random(protocol, 'redis');
    for (let round = 0; round < 60; round++) {
      const commands = Array.from({ length: 60 }, () => withAbsoluteTimes(drawCommand(source)));
      const [wanted, found] = await Promise.all([real.askAll(commands), own.askAll(commands)]);
      for (const [i, [name = '']] of commands.entries()) {
        const isOrdered = !unordered.test(name);
        const lately = commands.slice(Math.max(0, i - 5), i + 1).map((words) => words.join(' '));
        expect(comparable(found[i], isOrdered), lately.join('; ')).toEqual(comparable(wanted[i], isOrdered));
      }
    }
  },
);

const patternScript = `
  local text, pattern = ARGV[1], ARGV[2]
  local function all()
    local found = {}
    for a, b in string.gmatch(text, pattern) do found[#found + 1] = {a, b} end
    return found
  end
  return {
    {pcall(function() return {string.find(text, pattern, tonumber(ARGV[3]))} end)},
    {pcall(function() return {string.match(text, pattern)} end)},
    {pcall(function() return {string.gsub(text, pattern, function(a) return '<' .. a .. '>' end)} end)},
    {pcall(all)}
  }`;

it.skipIf(findTool('redis-server') === null)('random Lua patterns match or fail as in the real Redis', async () => {
  const [real, own] = await Promise.all([start('real'), start('own')]);
  const source = random(1, 'patterns');
  const pieces =
    'a a b . . * + - ? ( ) () (a*) (.-) (.) [ ] [^ ^ $ % %1 %2 %a %A %d %s %p %w %x %u %l %c %z %( %b() %baa %f %f[%w] [a-c] [^%d-] []a]'.split(
      ' ',
    );
  const draw = (from: readonly string[], most: number): string =>
    Array.from({ length: source.int(most + 1) }, () => source.pick(from)).join('');
  const commands = Array.from({ length: 3000 }, () => [
    'eval',
    patternScript,
    '0',
    draw('aaabbZ1 ()]-^$%\0'.split(''), 10),
    draw(pieces, 5),
    String(source.int(9) - 3),
  ]);
  const [expected, actual] = await Promise.all([real.askAll(commands), own.askAll(commands)]);
  for (const [i, command] of commands.entries())
    expect(actual[i], JSON.stringify(command.slice(3))).toEqual(expected[i]);
});

it('a restarted server has all the data of the previous one', async () => {
  const before = await start('own');
  const source = random(1, 'log');
  const state = async (server: Server): Promise<unknown> => {
    await server.askAll([['discard'], ['select', '0']]);
    const keys = ((await server.ask(['keys', '*'])) as readonly string[]).slice(1).sort();
    const reads = ['get', 'hgetall', 'smembers'].flatMap((name) => keys.map((key) => [name, key]));
    const ranges = ['lrange', 'zrange'].flatMap((name) => keys.map((key) => [name, key, '0', '-1']));
    const streams = keys.flatMap((key) => [
      ['xrange', key, '-', '+'],
      ['xpending', key, 'g'],
      ['expiretime', key],
    ]);
    return [keys, await server.askAll([...reads, ...ranges, ...streams])];
  };
  for (let round = 0; round < 40; round++) await before.askAll(Array.from({ length: 50 }, () => drawCommand(source)));
  const wanted = await state(before);
  await before.kill();
  expect(await state(await start('own', 3, before.directory))).toEqual(wanted);
});

it('an expired key stays expired, whatever the clock says after a restart', async () => {
  const before = await start('own');
  setClock(before, 1000);
  const soon = '2000';
  await before.askAll([
    ['set', 'gone', '1', 'pxat', soon],
    ['set', 'counted', '5', 'pxat', soon],
    ['incr', 'counted'],
  ]);
  setClock(before, 2001);
  expect(await before.ask(['get', 'gone'])).toBe('_');
  await before.kill();
  expect(readFileSync(join(before.directory, 'appendonly.aof'), 'latin1')).toMatch(/\r\nDEL\r\n\$4\r\ngone\r\n/);
  // The key had not expired when it was incremented, but it has when the log is replayed.
  expect(await (await start('own', 3, before.directory)).ask(['get', 'counted'])).toBe('_');
});

it('a time to live counts from its command, and is rounded to the nearest second', async () => {
  const server = await start('own');
  setClock(server, 1000);
  await server.askAll([
    ['set', 'ex', '1', 'EX', '100'],
    ['set', 'px', '1', 'PX', '90400'],
    ['setex', 'setex', '80', '1'],
    ['set', 'expire', '1'],
    ['expire', 'expire', '70'],
    ['set', 'lasting', '1'],
  ]);
  setClock(server, 11_200);
  const keys = ['ex', 'px', 'setex', 'expire', 'lasting', 'absent'];
  expect(await server.askAll(keys.map((key) => ['ttl', key]))).toEqual([':90', ':80', ':70', ':60', ':-1', ':-2']);
});

it('a transaction fails if a watched key has expired', async () => {
  const server = await start('own');
  const { askAll } = server;
  setClock(server, 1000);
  await askAll([
    ['set', 'key', '1', 'px', '200'],
    ['watch', 'key'],
  ]);
  setClock(server, 1201);
  expect(await askAll([['multi'], ['incr', 'other'], ['exec']])).toEqual(['+OK', '+QUEUED', '_']);
});

it(
  'an endless script blocks other clients until it is killed, which fails if it has written',
  { tags: ['exhaustive'] },
  async () => {
    const server = await start('own');
    const other = await server.another();
    await other.ask(['config', 'set', 'lua-time-limit', '100']);
    const busy = '-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.';
    const endless = [
      'while true do end',
      'return pcall(function() repeat until false end)',
      'return string.find(string.rep("a", 5000), ".-.-.-.-b")',
    ];
    for (const script of endless) {
      const answer = server.askAll([['eval', script, '0'], ['ping']]);
      await expect.poll(() => other.ask(['get', 'x'])).toBe(busy);
      expect(await other.ask(['script', 'kill'])).toBe('+OK');
      expect(await answer).toEqual([expect.stringContaining('-ERR Script killed by user'), '+PONG']);
    }
    void server.ask(['eval', 'redis.call("set", "x", 1) while true do end', '0']).catch(() => undefined);
    await expect.poll(() => other.ask(['get', 'x'])).toBe(busy);
    expect(await other.ask(['script', 'kill'])).toMatch(/^-UNKILLABLE/);
    await server.kill();
    // The writes of an unfinished script are not in the file.
    expect(await (await start('own', 3, server.directory)).ask(['get', 'x'])).toBe('_');
  },
);

it('a value too large for JavaScript is refused, and the server keeps running', { tags: ['exhaustive'] }, async () => {
  const { ask, askAll } = await start('own');
  const many = Array.from({ length: 200_000 }, (_, i) => String(i));
  expect(
    await askAll([
      ['rpush', 'list', ...many],
      ['ltrim', 'list', '1', '-2'],
      ['llen', 'list'],
    ]),
  ).toEqual([...[':200000', '+OK', ':199998']]);
  expect(await ask(['setrange', 'text', '536870900', 'x'])).toMatch(/^-ERR Clew's stand-in for Redis lacks room/);
  expect(await ask(['pfadd', 'visitors', 'x'])).toMatch(/^-ERR Clew's stand-in for Redis lacks the command PFADD/);
  expect(await ask(['eval', 'local function f() return 1 + f() end return f()', '0'])).toMatch(/stack overflow/);
  expect(await ask(['eval', 'local t = {} t[1] = t return t', '0'])).toMatch(/^-ERR/);
  expect(await ask(['set', 'a'.repeat(5000), '1'])).toBe('+OK');
  expect(await ask(['keys', `${'*a'.repeat(30)}b`])).toEqual(['*']);
  expect(await ask(['ping'])).toBe('+PONG');
});

it('a scan returns every key that exists throughout it', async () => {
  const { ask, askAll } = await start('own');
  await askAll(Array.from({ length: 500 }, (_, i) => ['set', `key ${i}`, '']));
  const found = new Set<string>();
  let [cursor, steps] = ['0', 0];
  do {
    const [, next, [, ...names]] = (await ask(['scan', cursor, 'count', '50'])) as ['*', string, readonly string[]];
    for (const name of names) found.add(name);
    cursor = next;
    // Other keys are deleted and added meanwhile.
    await askAll([
      ['del', `key ${steps}`],
      ['set', `new ${steps}`, ''],
    ]);
    steps++;
  } while (cursor !== '0');
  expect(steps).toBeGreaterThan(8);
  for (let i = steps; i < 500; i++) expect(found).toContain(`key ${i}`);
});
