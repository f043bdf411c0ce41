/** Nodes of Maelstrom as plain processes, in real time. */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { MessagesVerdict } from '../../checkers/costs.ts';
import type { StatsVerdict } from '../../checkers/stats.ts';
import { runTest } from '../../src/public/index.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('maelstrom-local');
const bin = resolve(import.meta.dirname, '../../examples/maelstrom/broadcast.ts');

describe('plain processes', { tags: ['long'] }, () => {
  it(
    'agree though they were cut off from each other, killed programs apart, and each fault has an effect',
    { tags: ['exhaustive'] },
    async () => {
      const { runs } = await runTest({
        system: 'maelstrom',
        workload: 'broadcast',
        storeDirectory: store,
        seed: 3,
        nodes: 3,
        rate: 20,
        timeLimitS: 12,
        faults: ['partition', 'packet', 'pause'],
        faultIntervalS: 2,
        settings: { bin, latency: 5 },
      });
      expect(runs[0]).toMatchObject({ valid: true, reason: null });
    },
  );

  it('counts the messages between nodes, which are named from n0, and shows them', async () => {
    const shown: string[] = [];
    const { runs } = await runTest(
      {
        system: 'maelstrom',
        workload: 'broadcast',
        storeDirectory: store,
        seed: 1,
        nodes: 3,
        rate: 20,
        timeLimitS: 1,
        logs: true,
        faults: ['none'],
        settings: { bin, args: ['careless'], topology: 'line', first: 0, logSent: true },
      },
      { onEvent: (event) => void shown.push(event.kind === 'message' ? event.text : '') },
    );
    const { checkers } = JSON.parse(readFileSync(join(runs[0]?.directory ?? '', 'results.json'), 'utf8')) as {
      readonly checkers: { readonly stats: StatsVerdict; readonly messages: MessagesVerdict };
    };
    const broadcasts = checkers.stats.byF['broadcast']?.ok ?? NaN;
    // Each message passes both links of the line once.
    expect(checkers.messages.messages).toBe(2 * broadcasts);
    // The clients decide which way a message passes a link.
    const overFirstLink = shown.filter((text) => /^n0: sent .*"dest":"n1"|^n1: sent .*"dest":"n0"/.test(text));
    expect(overFirstLink).toHaveLength(broadcasts);
    expect(broadcasts).toBeGreaterThan(0);
  });

  it('a program that prints what is no message is told so', async () => {
    const program = resolve(import.meta.dirname, 'chatty.js');
    const { runs } = await runTest({
      system: 'maelstrom',
      workload: 'echo',
      storeDirectory: store,
      nodes: 1,
      timeLimitS: 1,
      faults: ['none'],
      settings: { bin: program },
    });
    expect(runs[0]?.reason).toMatch(/n1 printed a line that is no JSON message .*: Hello/);
  });
});
