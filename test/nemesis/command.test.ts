/** Faults that run commands on a node. */

import { expect, it } from 'vitest';
import { commandFault, type CommandFaultDefinition } from '../../nemesis/faults/command.ts';
import type { NemesisTarget } from '../../nemesis/fault.ts';
import { whyImpossible } from '../../nemesis/schedule.ts';
import { realClock } from '../../src/cluster/clock.ts';
import { CommandFailed, realProcesses, type Capabilities } from '../../src/cluster/faults.ts';
import { simulatorCapabilities } from '../../src/sim/engine/fault-control.ts';
import { CommandWatch } from '../../src/runner/watch/commands.ts';
import { Violation } from '../../src/definitions/fault-commands.ts';

const nodes = ['n1', 'n2', 'n3'];

async function injected(definition: Pick<CommandFaultDefinition, 'start' | 'stop'>) {
  const commands: string[] = [];
  const watch = new CommandWatch(() => 0);
  const violations: string[] = [];
  watch.onViolation = (...parts) => void violations.push(parts.join(': '));
  const target = {
    watchCommand: (name, node, result) => watch.watch(name, node, result),
    nodes,
    clock: realClock,
    capabilities: { ...simulatorCapabilities, ...realProcesses },
    state: () => ({ status: 'running', since: 0 }),
    leaders: () => Promise.resolve(['n2']),
    place: (name) => ({ name, host: `${name}.host`, directory: `/${name}` }),
    run(node, command) {
      commands.push(`${node}: ${command.join(' ')}`);
      return command[0] === 'false' ? Promise.reject(new CommandFailed('no quorum')) : Promise.resolve('done\n');
    },
  } satisfies Partial<NemesisTarget> as Partial<NemesisTarget> as NemesisTarget;
  const fault = commandFault({ name: 'mine', description: '', ...definition });
  return { commands, violations, active: await fault.apply({ shape: 'primaries', otherwise: 'n1', seed: 1 }, target) };
}

it('runs its commands on the leader, and records their output', async () => {
  const { active, commands } = await injected({
    start: ({ run, host, directory }) => run(['repair', host, directory]),
    stop: ({ run }) => run(['undo']),
  });
  expect(await active.observe()).toEqual({ effect: 'observed', hasOnlyRun: true, detail: 'n2 ran the commands: done' });
  await active.undo();
  expect(commands).toEqual(['n2: repair n2.host /n2', 'n2: undo']);
});

it('counts as refused if a command fails, and fails if its function has a bug', async () => {
  const refused = await injected({ start: ({ run }) => run(['false']) });
  expect(await refused.active.observe()).toEqual({
    effect: 'unknown',
    detail: 'n2 refused: no quorum',
    isRefused: true,
  });
  const wrong = await injected({ start: () => Promise.reject(new TypeError('a typo')) });
  await expect(wrong.active.observe()).rejects.toThrow('a typo');
});

it('reports a Violation that its function throws', async () => {
  const { active, violations } = await injected({ start: () => Promise.reject(new Violation('a key is missing')) });
  expect(await active.observe()).toMatchObject({ effect: 'observed' });
  expect(violations).toEqual(['mine: n2: a key is missing']);
});

it('says why protocols and the simulator have no such fault', () => {
  const fault = commandFault({ name: 'mine', description: '', start: () => Promise.resolve() });
  const real: Capabilities = { ...simulatorCapabilities, ...realProcesses };
  expect([fault.shapes(nodes, real), fault.shapes(nodes, simulatorCapabilities)]).toEqual([[], []]);
  expect(whyImpossible(fault, nodes, real)).toContain('only servers');
  expect(whyImpossible(fault, nodes, simulatorCapabilities)).toBe(simulatorCapabilities.real);
});
