import { describe, expect, it } from 'vitest';
import type { SpectrumModel } from '../../../checkers/spectrum/lattice.ts';
import { consistency, type SpectrumVerdict } from '../../../checkers/spectrum/spectrum.ts';
import { runChecker } from '../../../checkers/verdict.ts';
import { resolveOptions } from '../../../src/runner/resolve/resolve-test.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { requirementsOf, type Requirements } from '../../../src/runner/resolve/requirements.ts';
import { did, history, type Line } from '../../checkers/build.ts';

const demands = async (asked: Partial<TestOptions>): Promise<Requirements> => {
  const options = await resolveOptions({ system: 'etcd', ...asked });
  return requirementsOf(options.plan, options, 1000);
};
const names = ({ checkers }: Requirements): readonly string[] => checkers.map(({ name }) => name);

describe('the model that a system must satisfy', () => {
  it('is that of the workload if the system guarantees it', async () => {
    expect(await demands({})).toMatchObject({ atLeast: null, isPlaced: false });
    expect(names(await demands({}))).toEqual(['linearizable']);
  });

  it('is weaker if the system guarantees less, which may depend on a setting', async () => {
    const ofStaleReads = await demands({ settings: { reads: 'serializable' } });
    expect(ofStaleReads).toMatchObject({ atLeast: 'sequential', isPlaced: true });
    expect(names(ofStaleReads)).toEqual(['updates']);
  });

  it('is the requested one if the user overrides the guarantee', async () => {
    const more = await demands({ settings: { reads: 'serializable' }, atLeast: 'linearizable' });
    expect(names(more)).toEqual(['linearizable']);
    const less = await demands({ atLeast: 'causal' });
    expect(less).toMatchObject({ atLeast: 'CC', isWeakerModel: true });
    expect(names(less)).toEqual(['updates']);
  });

  it('is that of the workload for a protocol that declares none', async () => {
    expect(names(await demands({ system: 'raft', atLeast: 'causal' }))).toEqual(['linearizable']);
  });

  it('is the one that a protocol declares for its settings', async () => {
    const store = { system: 'deferred-update' };
    expect(names(await demands(store))).toEqual(['isolation']);
    const weaker = await demands({ ...store, settings: { isolation: 'snapshot-isolation' } });
    expect(weaker).toMatchObject({ atLeast: 'snapshot-isolation' });
    expect(names(weaker)).toEqual(['updates']);
  });
});

const judged = (lines: readonly Line[], promised: SpectrumModel): SpectrumVerdict =>
  runChecker(consistency(promised), history(...lines));

describe('a guarantee', () => {
  const stale = [...did(0, 'write', 1), ...did(0, 'write', 2), ...did(1, 'read', null, 1)];

  it('that holds makes a run valid, and the verdict lists the stronger models that fail', () => {
    const { valid, summary } = judged(stale, 'sequential');
    expect(valid).toBe(true);
    expect(summary).toMatch(/^Sequential, as promised; not linearizable: .*read x = 1/);
    expect(judged(stale, 'linearizable').valid).toBe(false);
  });

  it('for transactions is an isolation level', () => {
    const write = did(0, 'txn', [['w', 'x', 1]]);
    const late = [...write, ...did(1, 'txn', [['r', 'x', null]])];
    expect(judged(late, 'serializable').valid).toBe(true);
    expect(judged(late, 'strict-serializable').valid).toBe(false);
  });

  it('for lists can be checked as one for registers', () => {
    const append = did(0, 'append', 1);
    const lost = [...append, ...did(1, 'read', null, [])];
    expect(judged([...append, ...did(1, 'read', null, [1])], 'sequential').valid).toBe(true);
    expect(judged(lost, 'sequential').valid).toBe(true);
    expect(judged([...append, ...did(0, 'read', null, [])], 'sequential').valid).toBe(false);
    expect(judged(lost, 'linearizable').valid).toBe(false);
  });
});
