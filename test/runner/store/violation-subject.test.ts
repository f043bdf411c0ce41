import { expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { traceRecords } from '../../../src/runner/store/trace-record.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import type { TraceRecord } from '../../../src/store/run.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { system as paxos } from '../../../systems/agreement/paxos/system.ts';
import { invariant, type System, type ViolationReport } from '../../../src/definitions/protocol.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

/** A plan of steps, as the model checker writes them. */
const plan: RunPlan = planFrom(
  {
    format: 'clew-schedule',
    version: 2,
    clew: '0.2.0',
    system: 'paxos',
    mutant: null,
    workload: 'decision',
    nodes: ['n1', 'n2', 'n3'],
    concurrency: 1,
    seed: 1,
    settings: {},
    simulator: {},
    progress: null,
    course: {
      kind: 'steps',
      steps: [{ node: 'n1', what: 'request', client: 'c1', request: { f: 'propose', key: 'k', value: 1 } }],
    },
  },
  'the plan',
);

type Violation = ViolationReport | string;
const correct = paxos as System;

const withInvariant = (violation: Violation): System => ({
  ...correct,
  invariants: [{ name: 'never', promise: 'nothing happens', watch: () => ({ onEvent: () => violation }) }],
});

const withAssertion = (violation: Violation): System => ({
  ...correct,
  create: (env) => Object.assign(correct.create(env), { onRequest: () => invariant(false, () => violation) }),
});

async function outcomeOf(system: System) {
  const trace: TraceRecord[] = [];
  const recordsOf = traceRecords(system, () => null);
  const underTest = { ...(await systemUnderTestOf(plan)), system: normalize(system) };
  const { failures, verdicts } = await simulate(plan, underTest, {
    onEvent: (event, atMs) => void trace.push(...recordsOf(event, atMs)),
  });
  return { failures, verdicts, trace };
}

it.each([
  ['invariants', 'broken', withInvariant],
  ['crashes', 'crashes', withAssertion],
])('a subject reaches the trace and the verdict of %s, and changes no failure', async (check, list, systemWith) => {
  const [reason, subject] = ['it is wrong', { slots: [7], keys: ['k'] }];
  const { failures, verdicts, trace } = await outcomeOf(systemWith({ reason, ...subject }));
  expect(verdicts[check]).toMatchObject({ valid: false, [list]: [{ subject }] });
  expect(trace.flatMap((record) => record.subject ?? [])).toEqual([subject]);
  expect(failures).toEqual((await outcomeOf(systemWith(reason))).failures);
});
