import { expect, it } from 'vitest';
import { bridgeTable } from '../../src/cluster/bridge-table.ts';
import { packetEffectNames, packetEffects } from '../../src/cluster/faults.ts';
import { nodeTables } from '../../src/cluster/node-tables.ts';

const addresses = { n1: '10.0.0.2', n2: '10.0.0.3' };

it.for(packetEffectNames)('%s gets a rule from its mechanism alone, and a counter if it has one', async (effect) => {
  const scriptsFor = async (amount: number) => {
    const scripts = { bridge: '', node: '' };
    const record = (by: keyof typeof scripts, script: string) => Promise.resolve((scripts[by] += script));
    const bridge = bridgeTable({ name: 'test', addresses, run: (script) => record('bridge', script) });
    const nodes = nodeTables({
      addresses,
      delayedBy: 'netem',
      namespaceOf: (node) => Promise.resolve(node),
      run: ({ input }) => record('node', input),
      serve: () => Promise.reject(new Error('netem needs no program')),
    });
    await bridge.install();
    for (const table of [bridge, nodes]) await table.shape([{ edges: [['n1', 'n2']], [effect]: amount }]);
    return scripts;
  };
  const { mechanism, capability, isCounted } = packetEffects[effect];
  const [some, more] = [await scriptsFor(0.25), await scriptsFor(effect.endsWith('Ms') ? 50 : 0.75)];
  expect((['bridge', 'node'] as const).filter((by) => some[by] !== more[by])).toEqual([mechanism]);
  const counter = [`counter by_${capability} `, `counter name by_${capability} `];
  expect(counter.map((text) => some[mechanism].includes(text))).toEqual([isCounted, isCounted]);
});
