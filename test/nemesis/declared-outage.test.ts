/** Faults whose commands are meant to kill a node, on a scripted cluster whose commands do what the test says. */

import { describe, expect, it } from 'vitest';
import { actionFault } from '../../nemesis/faults/command.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { executePlan } from '../../src/runner/execute/execute-plan.ts';
import { scriptedCluster, scriptedPlan, scriptedSystemUnderTest, type Script } from '../runner/scripted-cluster.ts';

/** `effect` is what n2 does with calls while the fault lasts. */
async function run(effect: 'refuse' | 'hang' | undefined, actsAs: 'kill' | 'partition' = 'kill', more: Script = {}) {
  let isActive = false;
  const fault = actionFault({
    name: 'crash',
    description: 'kills a node by a command',
    actsAs,
    needs: [],
    hasStop: true,
    begin() {
      isActive = true;
      return Promise.resolve({ started: Promise.resolve(''), stop: () => Promise.resolve((isActive = false)) });
    },
  });
  const schedule = [{ id: 0, kind: 'crash', plan: { shape: 'one', nodes: ['n2'], seed: 1 }, atMs: 1000, forMs: 4000 }];
  const script: Script = {
    serve: ({ node }) => (isActive && node === 'n2' ? effect : undefined),
    fields: { claims: ['majority-progress'] },
    course: { schedule, asked: ['crash'] },
    ...more,
  };
  const underTest = { ...scriptedSystemUnderTest(script), faults: [fault] };
  const { history, verdicts, situations, unknown } = await executePlan(
    scriptedPlan(script),
    underTest,
    scriptedCluster(script).cluster,
  );
  return { fault: nemesisRecord(history).faults[0], verdicts, situations, unknown };
}

describe('a kill by a command', () => {
  it.each(['refuse', 'hang'] as const)('is measured if the calls of its node %s', async (effect) => {
    const { fault, verdicts, situations } = await run(effect);
    expect(fault).toMatchObject({ effect: 'observed', detail: 'n2 stopped serving after the commands' });
    expect([fault?.hasOnlyRun, situations?.bareMajorities]).toEqual([undefined, 1]);
    expect(verdicts['majority-progress']).toMatchObject({
      valid: true,
      summary: expect.stringContaining('minority') as string,
    });
  });

  it('has no effect if its node serves throughout, and then covers nothing', async () => {
    const { fault, verdicts, situations, unknown } = await run(undefined);
    expect(fault?.effect).toBe('absent');
    expect(unknown).toBe('crash fault 0 had no effect: n2 served calls throughout, although the commands succeeded');
    expect(situations?.bareMajorities).toBe(0);
    expect(verdicts['majority-progress']?.valid).not.toBe(true);
  });

  it('has only run if its node refused calls before', async () => {
    const { fault } = await run('refuse', 'kill', { serve: ({ node }) => (node === 'n2' ? 'refuse' : undefined) });
    expect(fault).toMatchObject({ effect: 'observed', hasOnlyRun: true });
  });
});

it('a partition by a command has only run, which is enough for a verdict', async () => {
  const { fault, verdicts } = await run(undefined, 'partition');
  expect(fault).toMatchObject({ effect: 'observed', hasOnlyRun: true });
  expect(verdicts['faults']).toMatchObject({
    valid: true,
    summary: '0 of 1 fault was measured to take effect; 1 ran commands whose effect Clew does not measure.',
  });
});
