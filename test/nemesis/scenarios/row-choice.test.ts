/** The order in which a test works through its table of faults. */

import { expect, it } from 'vitest';
import { bundledFault } from '../../../nemesis/index.ts';
import { RowChoice } from '../../../nemesis/scenarios/row-choice.ts';
import type { ScenarioContext } from '../../../nemesis/scenarios/context.ts';
import { faultRows, type FaultRow } from '../../../nemesis/selection/fault-rows.ts';
import { realProcesses, type Capabilities } from '../../../src/cluster/faults.ts';

const capabilities = { ...realProcesses, kill: true, pause: true } as Capabilities;
const rows = faultRows({
  kinds: [bundledFault('kill'), bundledFault('pause')],
  roles: [{ name: 'nodes', nodes: ['n1', 'n2', 'n3'], hasLeader: true }],
  needsFor: () => [],
  mayCrashAll: true,
  capabilities,
});
const row = (name: string) => rows.find((one) => one.name === name) as FaultRow;
const namesOf = (some: readonly FaultRow[]) => some.map(({ name }) => name);

/** `counts` has the faults that have filled each row. n2 leads. */
function choiceWith(counts: Record<string, number>, isReady = true) {
  const context = {
    wait: { until: async (holds: () => boolean) => holds() },
    faults: { capabilities },
    groups: [{ view: { leaders: () => ['n2'] } }],
  } as unknown as ScenarioContext;
  const table = {
    rows: () => rows.map((one) => ({ row: one, count: counts[one.name] ?? 0 })),
    isReadyFor: () => isReady,
  };
  return new RowChoice(table, context, 1);
}

it('offers the empty rows, and one that was tried in vain last', async () => {
  const choice = choiceWith({ 'kill:leader': 1, 'kill:all': 2 });
  const [first] = choice.empty();
  expect(namesOf(choice.empty()).sort()).toEqual(['kill:one', 'pause:leader', 'pause:one']);
  await choice.drawWhenReady(first as FaultRow);
  expect(choice.empty().at(-1)).toBe(first);
});

it('gives up on a row after two attempts, also if its moment never came', async () => {
  const choice = choiceWith({}, false);
  expect(await choice.drawWhenReady(row('kill:all'))).toBeUndefined();
  expect(namesOf(choice.empty())).toContain('kill:all');
  await choice.drawWhenReady(row('kill:all'));
  expect(namesOf(choice.empty())).not.toContain('kill:all');
});

it('aims at the node that leads now', async () => {
  expect(await choiceWith({}).drawWhenReady(row('kill:leader'))).toMatchObject({ nodes: ['n2'] });
});

it('gives a crash four faults for each of another kind', () => {
  const others = { 'kill:leader': 9, 'kill:all': 9, 'pause:leader': 9, 'pause:one': 1 };
  expect(choiceWith({ ...others, 'kill:one': 3 }).leastFilled()?.name).toBe('kill:one');
  expect(choiceWith({ ...others, 'kill:one': 5 }).leastFilled()?.name).toBe('pause:one');
});

it('counts a role as tested by a fault at its leader, but not by one at all nodes', () => {
  expect(choiceWith({ 'kill:leader': 1, 'pause:one': 1 }).ofUntestedRole()).toBeUndefined();
  expect(choiceWith({ 'kill:all': 1, 'pause:one': 1 }).ofUntestedRole()?.kind.name).toBe('kill');
});
