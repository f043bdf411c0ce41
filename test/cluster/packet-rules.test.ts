import { describe, expect, it } from 'vitest';
import { mergeRules } from '../../nemesis/target/packet-rules.ts';
import { noFeatures } from '../../src/cluster/namespaces.ts';
import { checkRules, packetEffectNames, packetEffects } from '../../src/cluster/faults.ts';

const edges = [['n1', 'n2']] as const;

describe('packet rules on one edge', () => {
  it.each(packetEffectNames)('keep their %s when they are merged', (effect) => {
    expect(mergeRules([{ edges, [effect]: 0.5 }, { edges }])).toEqual([{ edges, [effect]: 0.5 }]);
    const [merged] = mergeRules([
      { edges, [effect]: 0.5 },
      { edges, [effect]: 0.5 },
    ]);
    expect(merged?.[effect]).toBe(packetEffects[effect].merge(0.5, 0.5));
  });
});

describe('a cluster of real processes', () => {
  const capabilities = { ...noFeatures('no nft'), loss: true, delay: 'no netem' } as const;

  it('refuses unsupported effects instead of ignoring them', () => {
    const check = (rule: object) => () => checkRules([{ edges, ...rule }], capabilities);
    expect(check({ loss: 0.5, delayMs: 0, reorder: 0 })).not.toThrow();
    expect(check({ jitterMs: 1 })).toThrow("this cluster can't do delay: no netem");
    expect(check({ reorder: 0.1 })).toThrow("this cluster can't do reorder: no nft");
  });
});
