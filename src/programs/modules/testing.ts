/** `node:test` is Node's own, evaluated for each process that asks for it. Mocks of timers and modules, and `run`, need more of its insides. */

import assert from 'node:assert';
import { Readable, Transform } from 'node:stream';
import type { Process } from '../process.ts';
import { natives, type Exports } from './natives/index.ts';
import { refusal } from './refused.ts';

const noLoader = (): object => ({ Module: {} });
const unused = ['modules/cjs/loader', 'modules/customization_hooks', 'modules/esm/loader'];

const testingOf = natives('test', () => ({
  own: ['test'],
  modules: {
    ...Object.fromEntries(unused.map((id) => [`internal/${id}`, noLoader])),
    'internal/abort_controller': () => ({ AbortController, AbortSignal }),
    'internal/assert/utils': () => ({ innerOk: (_call: unknown, ...given: [unknown]) => assert.ok(...given) }),
    'internal/process/task_queues': () => ({ queueMicrotask }),
    'internal/streams/readable': () => Readable,
    'internal/streams/transform': () => Transform,
    'internal/test_runner/mock/mock_timers': () => ({ MockTimers: refusal('test.mock.timers') }),
    'internal/test_runner/runner': () => ({ run: refusal('test.run') }),
  },
}));

export const testing = (process: Process): Exports => testingOf(process)('test');
