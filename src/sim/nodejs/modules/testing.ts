/**
 * `node:test`: Node's own code, evaluated for each process that imports it. Timer mocks, module mocks and `run` need
 * more internals, and are not supported.
 */

import assert from 'node:assert';
import type { AsyncLocalStorage } from 'node:async_hooks';
import { Readable, Transform } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import type { Process } from '../../os/process.ts';
import { natives, type Exports } from './natives/index.ts';
import { refusal } from './refused.ts';

const noLoader = (): object => ({ Module: {} });
const unused = ['modules/cjs/loader', 'modules/customization_hooks', 'modules/esm/loader'];

/**
 * Replaces `AsyncContextFrame`, with which Node tracks the current test. It holds one value of one
 * storage.
 */
class Frame {
  readonly enter: () => Frame;
  constructor(storage: AsyncLocalStorage<unknown>, value: unknown) {
    this.enter = () => {
      const before = new Frame(storage, storage.getStore());
      storage.enterWith(value);
      return before;
    };
  }
  static readonly exchange = (frame: Frame): Frame => frame.enter();
  static readonly set = this.exchange;
}

const testingOf = natives('test', () => ({
  own: ['test'],
  modules: {
    ...Object.fromEntries(unused.map((id) => [`internal/${id}`, noLoader])),
    'internal/abort_controller': () => ({ AbortController, AbortSignal }),
    'internal/async_context_frame': () => Frame,
    'internal/assert/utils': () => ({ innerOk: (_call: unknown, ...given: [unknown]) => assert.ok(...given) }),
    'internal/util/comparisons': () => ({ isDeepStrictEqual }),
    'internal/process/task_queues': () => ({ queueMicrotask }),
    'internal/streams/readable': () => Readable,
    'internal/streams/transform': () => Transform,
    'internal/test_runner/mock/mock_timers': () => ({ MockTimers: refusal('test.mock.timers') }),
    'internal/test_runner/runner': () => ({ run: refusal('test.run') }),
  },
}));

export const testing = (process: Process): Exports => testingOf(process)('test');
