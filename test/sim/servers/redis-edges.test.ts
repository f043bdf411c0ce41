/** Compares Clew's Redis with the real one, reply by reply, on edge cases and on interactions between clients. */

// @module-tag long

import { rmSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { findTool } from '../../../src/cluster/tools.ts';
import { startServer, type Server } from './redis-client.ts';
import { edges } from './redis-edges.ts';

/** Skipped tests print a notice. */
const needed = findTool('redis-server') === null ? ' (needs redis-server, which is not installed)' : '';
const compared = needed === '' ? it : it.skip;

const servers: Server[] = [];
afterEach(async () => {
  const ended = servers.splice(0);
  await Promise.all(ended.map((server) => server.kill()));
  for (const { directory } of ended) rmSync(directory, { recursive: true, force: true });
});
async function startBoth(protocol: 2 | 3): Promise<readonly [real: Server, own: Server]> {
  const both = await Promise.all([startServer('real', protocol), startServer('own', protocol)]);
  servers.push(...both);
  return both;
}

/** Since version 7.2 numbers are written with no more digits than they need; before, 0.1 had 17. */
const comparable = (answer: unknown): unknown => {
  if (Array.isArray(answer)) return answer.map(comparable);
  const text = String(answer);
  return /^,?-?\d+\.\d{15,}$/.test(text) ? text.replace(/[\d.]+/, (digits) => String(Number(digits))) : text;
};

compared.each([2, 3] as const)(
  `it says the same of what makes little sense, in version %i of the protocol${needed}`,
  async (protocol) => {
    const [real, own] = await startBoth(protocol);
    const [wanted, found] = await Promise.all([real.askAll(edges), own.askAll(edges)]);
    const told = (answers: readonly unknown[]): readonly string[] =>
      answers.map((answer, i) => `${edges[i]?.join(' ') ?? ''}: ${JSON.stringify(comparable(answer))}`);
    expect(told(found)).toEqual(told(wanted));
  },
);

/** The last command of each runs while another client watches `k`. */
const whileWatched = [
  'set k a; setbit k 1 1',
  'set k a; setbit k 1 0',
  'set k a; setbit k 100 0',
  'setbit k 1 0',
  'set k a; rename k k',
  'xgroup create k g 0 mkstream',
  ...[
    'xgroup create k other 0',
    'xgroup setid k g 0',
    'xgroup createconsumer k g d',
    'xgroup delconsumer k g c',
    'xgroup destroy k g',
    'xreadgroup group g c streams k >',
    'xack k g 1-1',
    'xclaim k g d 0 1-1',
    'xautoclaim k g d 0 0',
  ].map((last) => `xadd k 1-1 a b; xgroup create k g 0; xreadgroup group g c streams k >; xadd k 2-1 a b; ${last}`),
].map((text): [string, string] => {
  const commands = text.split('; ').map((command) => `b ${command}`);
  return [text, [...commands.toSpliced(-1, 0, 'a watch k'), 'a multi; a ping; a exec'].join('; ')];
});

/** Commands of clients a, b and c. `a!` does not wait for the reply; `a?` awaits it. `_` is a space. */
const scenes: Readonly<Record<string, string>> = {
  'a script without an end':
    'b config set lua-time-limit 100; a! eval while_true_do_end 0; b get x; b config get x; b script kill; a?; b ping; b script kill',
  'waiting for a list that becomes a text': 'a! blpop q 0; b set q x; b del q; b rpush q 1; a?',
  'waiting for a list that becomes a sorted set': 'a! blpop q 0; b zadd q 1 x; b del q; b rpush q 2; a?',
  'waiting in a transaction': 'a multi; a blpop none 0; a xread block 0 streams none $; a exec',
  'a watched key that another changes': 'a set k 1; a watch k; b append k 2; a multi; a ping; a exec; a get k',
  'a watched key that comes and goes': 'a watch w; b set w 1; b del w; a multi; a ping; a exec',
  ...Object.fromEntries(whileWatched),
  'two that wait for one list': 'a! blpop l 0; b! blpop l 0; c rpush l 1 2; a?; b?',
  'one whose answer is what another waits for': 'a! brpoplpush l m 0; b! blpop m 0; c rpush l 1; a?; b?; c llen m',
  'waiting in vain':
    'a blpop q 0.01; a brpoplpush q r 0.01; a blmove q r left left 0.01; a bzpopmin q 0.01; a xread block 10 streams q $',
  // The last one: only its end ends the server.
  'a script without an end that has written':
    "b config set lua-time-limit 100; a! eval redis.call('set','k',1)_while_true_do_end 0; b get k; b script kill; b shutdown",
};

async function play(server: Server, scene: string): Promise<readonly string[]> {
  const [a, b, c] = [server, await server.another(), await server.another()];
  const clients: Readonly<Record<string, Pick<Server, 'ask'>>> = { a, b, c };
  const waiting = new Map<string, Promise<unknown>>();
  const told: string[] = [];
  for (const line of scene.split('; ')) {
    const [who = '', ...words] = line.split(' ');
    const name = who[0] ?? '';
    const asked = who.endsWith('?')
      ? waiting.get(name)
      : clients[name]?.ask(words.map((word) => word.replaceAll('_', ' ')));
    if (!who.endsWith('!')) told.push(`${line}: ${JSON.stringify(comparable(await asked))}`);
    else {
      waiting.set(name, asked ?? Promise.resolve());
      // The server may end before it answers.
      asked?.catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
  return told;
}

compared(`several clients hear the same when they meet${needed}`, async () => {
  const both = await startBoth(3);
  for (const [name, scene] of Object.entries(scenes)) {
    const [wanted, found] = await Promise.all(both.map((server) => play(server, `a flushall; ${scene}`)));
    expect(found, name).toEqual(wanted);
  }
});
