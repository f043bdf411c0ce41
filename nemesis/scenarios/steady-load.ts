/** The load of clients that follow their workload's generator. A scenario can only wait for what they do. */

import type { Load } from './context.ts';
import type { Waits } from './waits.ts';

const nothing = (): Promise<void> => Promise.resolve();

/** Replaces the load by reads of the latest updates for as long as `during` takes, if the workload needs that. */
type WithReads = (during: (isDone: () => boolean) => Promise<unknown>) => Promise<void>;

export const steadyLoad = (wait: Waits, withReads: WithReads): Load => ({
  kind: 'steady',
  start: nothing,
  burst: nothing,
  nextKey: () => undefined,
  call: () => wait.updates(),
  write: (_at, count) => wait.updates(count, Math.max(2500, wait.failoverMs())),
  run: (_mix, ms, { isDone = () => false } = {}) => wait.until(isDone, ms),
  readAfter: (restart) => withReads((isDone) => restart().then(() => wait.until(isDone, Infinity))),
  untilServed: () => wait.updates(3),
  untilRecovered: () => wait.recovery(),
  async untilReplaced(victims, isElectionEnough = false) {
    await wait.failover(victims);
    return isElectionEnough || wait.updates(4);
  },
  untilCaughtUp: (_node, isDone) => wait.until(isDone, wait.electionMs()),
});
