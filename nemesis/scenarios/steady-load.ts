/** The load of clients that follow their workload's generator. A scenario can only wait for what they do. */

import type { Load } from './stage.ts';
import type { Waits } from './waits.ts';

const nothing = (): Promise<void> => Promise.resolve();

export const steadyLoad = (wait: Waits): Load => ({
  kind: 'steady',
  start: nothing,
  burst: nothing,
  nextKey: () => undefined,
  call: () => wait.updates(),
  write: (_at, count) => wait.updates(count, Math.max(2500, wait.failoverMs())),
  run: (_mix, ms, { isDone = () => false } = {}) => wait.until(isDone, ms),
  untilServed: () => wait.updates(3),
  untilRecovered: () => wait.recovery(),
  async untilReplaced(victims, isElectionEnough = false) {
    await wait.failover(victims);
    return isElectionEnough || wait.updates(4);
  },
  untilCaughtUp: (_node, isDone) => wait.until(isDone, wait.electionMs()),
});
