// @module-tag long

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { trialPlan } from '../../runner/check/races/runs.ts';
import { canSimulate } from './compile.ts';

/** `PYTHONS` names other versions, separated by colons. */
const pythons = (process.env['PYTHONS'] ?? '/usr/bin/python3').split(':');

it.for(pythons)('the requests of %s have source lines, which do not change its run', async (python, { skip }) => {
  skip(!canSimulate || !/^Python 3\.1[1-4]\./.test(String(spawnSync(python, ['-V']).stdout)));
  const drawn = await trialPlan({ system: join(import.meta.dirname, 'python.clew.ts'), settings: { python } });
  const operations = [{ atMs: 100, thread: 0, f: 'add', key: 'trial1', value: { n: 1, args: [], user: 'user1' } }];
  const plan = { ...drawn, course: { kind: 'listed', operations, faults: [], healMs: [] } } as const;
  const underTest = await systemUnderTestOf(plan);
  const stacks: string[][] = [];
  const { hash } = await simulate(plan, underTest, {
    trace: 'full',
    onEvent({ node, kind, origin: { lines = [] } = { lines: [] } }) {
      if (node === 'n1' && kind === 'send' && lines.length > 0)
        stacks.push(lines.map(({ at, code }) => `${at} ${code.slice(0, 13)}`));
    },
  });
  const send = 'programs/counter.py:9 redis.sendall';
  const increment = [send, 'programs/counter.py:16 command(b"INC'];
  expect(stacks).toEqual([increment, increment, [send, 'programs/counter.py:18 command(b"GET']]);
  expect((await simulate(plan, underTest)).hash).toBe(hash);
});
