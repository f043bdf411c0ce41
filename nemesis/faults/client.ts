/**
 * The `client` fault: a client process crashes, possibly during an operation, and a new process replaces it. Whatever
 * it held, such as a task or a lock, stays held until the system notices.
 */

import { random } from '../../src/core/random.ts';
import { count } from '../../src/history/format.ts';
import { background } from '../background.ts';
import type { ActiveFault, ClientDeath, Evidence, FaultKind } from '../fault.ts';
import { planNumber, unknownShape } from '../fault-plan.ts';

/** `some`: up to half of the clients at once. `storm`: one client after another for as long as the fault lasts. */
const shapes = ['some', 'storm'];

export const client: FaultKind = {
  name: 'client',
  description: 'kills client processes; new ones replace them',
  colour: '#6c8a3c',
  needs: [],
  repeating: ['storm'],
  shapes: () => shapes,
  draw: (random, _nodes, shape) => ({ shape, seed: random.int(2 ** 31) }),
  async apply(plan, target) {
    if (!shapes.includes(plan.shape)) throw unknownShape('client', plan, shapes);
    const source = random(planNumber(plan, 'seed'), 'client');
    const threads = source.shuffle(Array.from({ length: target.clients }, (_, thread) => thread));
    const deaths: (ClientDeath | null)[] = [];
    if (plan.shape === 'some') {
      const chosen = threads.slice(0, 1 + source.int(Math.ceil(threads.length / 2)));
      for (const thread of chosen) deaths.push(await target.killClient(thread));
      return killed(deaths, () => Promise.resolve());
    }
    const storm = background(target.clock, async (pause) => {
      do deaths.push(await target.killClient(source.int(Math.max(1, threads.length))));
      while (await pause(50 + source.int(600)));
    });
    return killed(deaths, storm.stop);
  },
};

function killed(deaths: readonly (ClientDeath | null)[], stop: () => Promise<void>): ActiveFault {
  return {
    done: {},
    async observe() {
      await stop();
      return evidenceOf(deaths.filter((death) => death !== null));
    },
    async undo() {
      await stop();
      return undefined;
    },
  };
}

function evidenceOf(deaths: readonly ClientDeath[]): Evidence {
  if (deaths.length === 0) return { effect: 'absent', detail: 'there was no client to kill' };
  const during = deaths.filter(({ wasBusy }) => wasBusy).length;
  const first = deaths.map(({ process, successor }) => `process ${process} was replaced by ${successor}`)[0] ?? '';
  return { effect: 'observed', detail: `${count(deaths.length, 'client')} died, ${during} in an operation: ${first}` };
}
