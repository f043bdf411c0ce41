/** A scenario checks a system against the consistency model that it guarantees, and no stronger one. */

import { expect, test } from 'vitest';
import { scenario, type Scenario } from '../../../src/public/scenario.ts';
import type { CreateProtocol, Json, System } from '../../../src/definitions/protocol.ts';
import { system as lateCopies } from './late-copies.clew.ts';

/** Reads at the other node before it has heard of the append, and at both when each has had its time. */
async function readOld(t: Scenario): Promise<void> {
  const [anna, ben] = [t.client('anna').at(1), t.client('ben').at(2)];
  await anna.append('x', 1).isAcknowledged();
  await ben.read('x').isAcknowledged();
  await t.runFor('3s');
  await anna.read('x').isAcknowledged();
  await ben.read('x').isAcknowledged();
}

test('an eventually consistent service may return a stale list, but may not lose an element', async () => {
  const { history } = await scenario({ system: lateCopies }, readOld);
  expect(history.flatMap(({ type, f, value }) => (type === 'ok' && f === 'read' ? [value] : []))).toEqual([
    [],
    [1],
    [1],
  ]);
  const forgetful = scenario({ system: lateCopies, settings: { forgets: true } }, readOld);
  await expect(forgetful).rejects.toThrow('x: 1 of anna was acknowledged, and no node has it at the end');
  const strict = { ...lateCopies, consistency: 'linearizable' };
  const module = new URL('late-copies.clew.ts', import.meta.url).href;
  await expect(scenario({ system: strict, module }, readOld)).rejects.toThrow('the history is linearizable');
});

/** The first node keeps registers and tells the others a second later; each answers reads by itself. */
const following: CreateProtocol = (env) => {
  const values = new Map<string, Json>();
  const late: (readonly [string, Json])[] = [];
  return {
    start: () => undefined,
    onRequest(id, { f, key = '', value = null }) {
      if (f === 'write') {
        values.set(key, value);
        late.push([key, value]);
        env.setTimer('tell', 1000);
      }
      env.reply(id, { type: 'ok', value: values.get(key) ?? null });
    },
    onTimer() {
      for (const [key, value] of late.splice(0)) for (const peer of env.peers) env.send(peer, { key, value });
    },
    onMessage(_from, message) {
      const { key, value } = message as { readonly key: string; readonly value: Json };
      values.set(key, value);
    },
    onSynced: () => undefined,
  };
};

const copies: System = {
  name: 'following',
  description: 'registers that others copy',
  workloads: ['register'],
  survives: [],
  create: following,
  mutants: [],
};

test('a protocol with a weaker guarantee is checked against that model', async () => {
  const old = async (t: Scenario): Promise<void> => {
    await t.client('anna').at(1).write('x', 1).isAcknowledged();
    await t.client('ben').at(2).read('x').returns(null);
  };
  await scenario({ system: { ...copies, consistency: 'sequential' }, nodes: 2 }, old);
  await expect(scenario({ system: copies, nodes: 2 }, old)).rejects.toThrow('the history is linearizable');
  const back = async (t: Scenario): Promise<void> => {
    await old(t);
    await t.client('anna').at(2).read('x').returns(null);
  };
  const sequential = { ...copies, consistency: () => 'sequential' };
  await expect(scenario({ system: sequential, nodes: 2 }, back)).rejects.toThrow('the history is sequential');
});
