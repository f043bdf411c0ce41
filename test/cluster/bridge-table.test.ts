import { expect, test } from 'vitest';

import { bridgeTable } from '../../src/cluster/bridge-table.ts';

const scripted = (answer = '') => {
  const scripts: string[] = [];
  const table = bridgeTable({
    name: 'clew_run_7',
    addresses: { n1: '10.0.0.2', n2: '10.0.0.3', n3: '10.0.0.4' },
    run: (script) => {
      scripts.push(script);
      return Promise.resolve(answer);
    },
  });
  return { table, scripts };
};

test('a cut is one transaction that replaces the previous cuts', async () => {
  const { table, scripts } = scripted();
  await table.cut([['n1', 'n2'], ['n3', 'n1'], ['n1', 'n2']]); // prettier-ignore
  await table.cut([['n1', 'n2'], ['n3', 'n1']]); // prettier-ignore
  const cut =
    'flush set bridge clew_run_7 cut\nadd element bridge clew_run_7 cut { 10.0.0.2 . 10.0.0.3, 10.0.0.4 . 10.0.0.2 }\n';
  // The first cut of a link also adds its counter.
  expect(scripts).toEqual([expect.stringContaining(`${cut}add counter`), cut]);
});

test('healing all cuts leaves the set empty', async () => {
  const { table, scripts } = scripted();
  await table.cut([]);
  expect(scripts).toEqual(['flush set bridge clew_run_7 cut\n']);
});

test('loss is drawn per packet; total loss needs no draw, and zero loss no rule', async () => {
  const { table, scripts } = scripted();
  await table.shape([
    { edges: [['n1', 'n2']], loss: 0.3 },
    { edges: [['n2', 'n1'], ['n2', 'n3']], loss: 1 }, // prettier-ignore
    { edges: [['n1', 'n3']], loss: 0 },
    { edges: [['n1', 'n3']], delayMs: 50 },
    { edges: [], loss: 0.5 },
  ]);
  expect(scripts[0]?.trim().split('\n')).toEqual([
    'flush chain bridge clew_run_7 lose',
    'add rule bridge clew_run_7 lose ip saddr . ip daddr { 10.0.0.2 . 10.0.0.3 } meta random < 1288490189 counter name by_loss drop',
    'add rule bridge clew_run_7 lose ip saddr . ip daddr { 10.0.0.3 . 10.0.0.2, 10.0.0.3 . 10.0.0.4 } counter name by_loss drop',
  ]);
});

test('invalid rules are refused before anything changes', async () => {
  const { table, scripts } = scripted();
  await expect(table.cut([['n1', 'n9']])).rejects.toThrow('no node "n9"');
  await expect(table.shape([{ edges: [['n1', 'n2']], loss: 1.5 }])).rejects.toThrow('not a fraction');
  await expect(table.shape([{ edges: [['n1', 'n2']], loss: NaN }])).rejects.toThrow('not a fraction');
  expect(scripts).toEqual([]);
});

test('the count of dropped packets is read from the table', async () => {
  const listing =
    'table bridge clew_run_7 {\n\tcounter by_cut {\n\t\tpackets 42 bytes 4711\n\t}\n\tcounter by_loss {\n\t\tpackets 3 bytes 9\n\t}\n}\n';
  expect(await scripted(listing).table.dropped()).toBe(45);
  expect(await scripted(listing).table.dropped('loss')).toBe(3);
  await expect(scripted('').table.dropped()).rejects.toThrow('no counter');
});

test('the packets that cuts drop are also counted for each link', async () => {
  const counters = ['by_cut { packets 9', 'link_10_0_0_2_10_0_0_3 { packets 4', 'link_10_0_0_3_10_0_0_2 { packets 5'];
  const { table } = scripted(counters.map((counter) => `counter ${counter} bytes 1 }\n`).join(''));
  expect(await table.dropped()).toBe(9);
  expect(await table.dropped('cut', [['n1', 'n2']])).toBe(4);
});
