/**
 * The `move` fault: an administrator asks the system to move data to other nodes while clients keep running.
 * `System.moves` lists the possible requests.
 */

import type { Request, System } from '../../src/definitions/protocol.ts';
import { background } from '../background.ts';
import type { Evidence, FaultKind } from '../fault.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';

const pauseMs = 200;
const manyMoves = 20;
/** How long a measurement waits for a move: the first requests may be for data that is there already. */
const firstMoveWithinMs = 4000;

/** The fault for a system. `one` is a single move, `many` one after the other for as long as it lasts. */
export function move({ moves = [] }: Pick<System, 'moves'>): FaultKind {
  return {
    name: 'move',
    description: 'moves data to other nodes, as an administrator does',
    colour: '#17807e',
    needs: [],
    repeating: ['many'],
    // The data may be there already.
    notFirst: ['one'],
    shapes: () => (moves.length === 0 ? [] : ['one', 'many']),
    draw(random, _nodes, shape) {
      const chosen = random.shuffle(moves).slice(0, shape === 'one' ? 1 : manyMoves);
      return { shape, requests: chosen.map(({ f, key = '', value = null }) => ({ f, key, value })) };
    },
    apply(plan, target) {
      const requests = plan['requests'] as unknown as readonly Request[];
      const answers: (string | null)[] = [];
      const work = background(target.clock, async (pause) => {
        for (const request of requests) {
          answers.push(await target.request(request));
          if (!(await pause(pauseMs))) return;
        }
      });
      const evidence = (): Evidence => {
        const moved = answers.filter((answer) => answer === 'moved').length;
        if (moved > 0) return { effect: 'observed', detail: `moved data ${moved === 1 ? 'once' : `${moved} times`}` };
        const isDone = answers.length > 0 && answers.every((answer) => answer !== null);
        return isDone
          ? { effect: 'unknown', detail: 'the data was there already' }
          : { effect: 'unknown', detail: 'no node responded' };
      };
      return Promise.resolve({
        done: { requests: requests.map(({ key = '', value = null }) => [key, value]) },
        async observe() {
          const hasExpired = startTimeout(target.clock, firstMoveWithinMs);
          const mayYetMove = () => !answers.includes('moved') && answers.length < requests.length;
          while (mayYetMove() && !hasExpired()) await target.clock.sleep(pauseMs / 4);
          await work.stop();
          return evidence();
        },
        // Does not wait for the last response: in runs without measurements, other faults must end on time.
        undo() {
          void work.stop();
          return Promise.resolve(undefined);
        },
      });
    },
  };
}
