/** How the calls of a trial are made one at a time, on a scripted instance that is restored between them. */

import { expect, it } from 'vitest';
import type { Cluster } from '../../../../src/cluster/cluster.ts';
import { canonical } from '../../../../src/core/json.ts';
import { trialsIn, type TrialCall } from '../../../../src/runner/check/races/calls.ts';
import { ReferenceInstance } from '../../../../src/runner/check/races/instance.ts';
import { initialNoise } from '../../../../src/runner/check/races/check-trial.ts';
import { Reference } from '../../../../src/runner/check/races/reference.ts';
import { serviceWorkload } from '../../../../src/workloads/service/workload.ts';
import { resultOf } from '../../execute/trials/operations/service.ts';
import { scriptedCluster, scriptedPlan, scriptedSystemUnderTest } from '../../scripted-cluster.ts';
import { historyOf } from './spans.ts';

const promises = { operations: {} } as never;
const plan = scriptedPlan();
const restorable = { needs: { db: { snapshot: () => undefined } } };
const referenceFor = (fields: object, instance?: ReferenceInstance) =>
  new Reference(
    plan,
    scriptedSystemUnderTest({ fields: { promises, ...fields }, workload: serviceWorkload(promises) }),
    {
      startsFresh: false,
      instance,
    },
  );

const [trial] = trialsIn(historyOf(['open a', 0, 10], ['add a', 20, 2500], ['pay a', 30, 40], ['get a', 4000, 4010]), {
  hasObjects: false,
});
const [open, add, pay, get] = trial?.calls as [TrialCall, TrialCall, TrialCall, TrialCall];
const order = [open, pay, add, { ...get, args: [{ $resultOf: 'pay', part: '', n: pay.n }] }];

/** The journal has each call with the pause before it, its arguments, and the calls whose cookies it gets. */
function restoredInstance() {
  const journal: string[] = [];
  const instance = new ReferenceInstance();
  const members = ({ clock }: Cluster) => {
    let lastMs = 0;
    const request = async ({
      value: { f, args, cookiesOf },
    }: {
      value: { f: string; args: unknown[]; cookiesOf: number[] };
    }) => {
      journal.push(`${clock.now() - lastMs} ms ${f}(${args.join()}) [${cookiesOf.join()}]`);
      lastMs = clock.now();
      return { type: 'ok', value: { answer: `${f}!` } };
    };
    return {
      connect: () => ({ request, close: () => undefined }),
      reset: async () => void (lastMs = clock.now()),
      advanceCounters: async (count: number) => void journal.push(`skip ${count}`),
    };
  };
  instance.cluster = scriptedCluster({ cluster: members }).cluster;
  instance.configuration = canonical({ nodes: plan.nodes, settings: plan.settings });
  return { journal, instance, reference: referenceFor(restorable, instance) };
}

it('each call gets the results and cookies that it had in its trial, and a rest where it had one', async () => {
  const { reference, journal, instance } = restoredInstance();
  await reference.execute(order);
  expect(journal).toEqual(['20 ms open() []', '20 ms pay() [1]', '20 ms add() [1]', '1000 ms get(pay!) [1,2,3]']);
  await reference.execute(order);
  await reference.close();
  expect([journal.length, instance.cluster === null]).toEqual([4, false]);
});

it('a twin is slower, and around a race takes as long as that did', async () => {
  const { reference, journal } = restoredInstance();
  await reference.execute(order, true);
  expect(journal.map((line) => Number.parseInt(line))).toEqual([1500, 3500, 3500, 3500]);
});

it('sequences skip their values just before the first call that raced', async () => {
  const { reference, journal } = restoredInstance();
  await reference.executeWithGap(order, 100);
  expect(journal.indexOf('skip 100')).toBe(1);
});

it('executions share an instance only if its data can be restored, or each has an object of its own', () => {
  const references = [
    referenceFor(restorable),
    referenceFor({ promises: { each: 'show' } }),
    referenceFor({}),
    referenceFor(restorable),
  ];
  references[3]?.noteOtherState();
  expect(references.map(({ startsFresh }) => startsFresh)).toEqual([false, false, true, true]);
});

it('a result that is used as an argument as a whole is an id', () => {
  const part = (f: string, path: string) =>
    resultOf(f).map((reference) => ({ nested: [{ ...reference, part: path }] }));
  const operations = { pay: { arguments: [resultOf('open'), part('POST /a', '$refs.body'), part('name', 'first')] } };
  expect(Object.fromEntries(initialNoise({ operations } as never).rules)).toEqual({ open: 'id', 'POST /a.body': 'id' });
});
