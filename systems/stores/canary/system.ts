/**
 * A register that is wrong in 1 % of its runs, by design: the canary of Clew's own pipeline. If a campaign against it
 * finds no failures, or many more than that, something is broken in how Clew runs, checks or counts. It is not an
 * example to learn from, nor a system worth testing.
 *
 * The first node keeps all registers in memory. At startup it decides at random, for the whole run, whether to drop
 * some of the writes that it acknowledges.
 */

import type { Env, Json, Protocol, Request, RequestId, System } from '../../../src/definitions/protocol.ts';

/** The runs per thousand that drop writes, unless the setting `forgetfulPerMille` overrides it; 0 means none. */
const defaultPerMille = 10;
/** One write in four, which shows in a short run. The value decides, so that shrinking can remove all other writes. */
const isForgotten = (value: Json): boolean => Number(value) % 4 === 1;

function canary(env: Env<Json>, perMille: number): Protocol<Json> {
  const keeper = [env.self, ...env.peers].sort()[0] ?? env.self;
  const registers = new Map<string, Json>();
  let isForgetful = false;

  const write = (key: string, value: Json): void => {
    if (isForgetful && isForgotten(value)) env.probe('forgot');
    else registers.set(key, value);
  };

  return {
    start() {
      isForgetful = env.self === keeper && env.random() < perMille / 1000;
      env.probe('role', env.self === keeper ? 'keeper' : 'pointer');
    },
    onRequest(id: RequestId, { f, key = '', value = null }: Request) {
      if (env.self !== keeper) {
        env.reply(id, { type: 'redirect', leader: keeper });
      } else if (f === 'read') {
        env.reply(id, { type: 'ok', value: registers.get(key) ?? null });
      } else if (f === 'write') {
        write(key, value);
        env.reply(id, { type: 'ok' });
      } else if (f === 'cas') {
        const [from, to] = value as readonly [Json, Json];
        const isEqual = (registers.get(key) ?? null) === from;
        if (isEqual) write(key, to);
        env.reply(id, isEqual ? { type: 'ok' } : { type: 'fail', error: 'mismatch' });
      } else {
        env.reply(id, { type: 'fail', error: `unknown operation ${f}` });
      }
    },
    onSynced: () => undefined,
    onMessage: () => undefined,
    onTimer: () => undefined,
  };
}

export const system: System = {
  name: 'canary',
  description: 'wrong in 1 % of its runs by design, to see that Clew finds what it should; not a system to test',
  workloads: ['register'],
  // Not kill: its state is in memory.
  survives: ['partition', 'packet', 'pause'],
  coverage: ['forgot'],
  create: (env, { forgetfulPerMille = defaultPerMille } = {}) => canary(env, Number(forgetfulPerMille)),
  mutants: [],
};
