/** A debugger's steps and breakpoints must not change where the scheduler preempts a thread. */

// @module-tag long

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { replayWithStop, type ReplayStop } from '../../../src/runner/replay/stopped-replay.ts';
import { Debuggee, type Resumption, type Stop } from '../../../src/sim/linux/debug/debuggee.ts';
import type { Thread } from '../../../src/sim/linux/kernel.ts';
import { kernelOf } from '../../../src/sim/linux/start.ts';
import { lastStop, stopReasons } from '../../../src/sim/linux/stub.ts';
import type { ServiceCluster } from '../../../src/sim/programs/cluster.ts';
import { defineIdCluster, requestsPlan } from '../../cli/debugged-run.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';

const folder = temporaryFolder('debuggee');

it.runIf(canCompile)(
  'a run keeps its hash if a debugger steps through every instruction of a node',
  { tags: ['exhaustive'] },
  async () => {
    const system = defineIdCluster(
      folder,
      compile(join(import.meta.dirname, 'programs/debugged.c'), folder, '-static'),
    );
    const counts = { steps: 0, preemptions: 0 };
    const onStop = ({ thread, reason }: Stop): Resumption => {
      if (reason === 'step') counts.steps++;
      if (reason === 'step' && lastStop.reason() === stopReasons.stepped) counts.preemptions++;
      return { kind: 'step', thread, isAlone: false };
    };
    const stepThrough: ReplayStop['visit'] = ({ cluster }) => {
      const [thread] = kernelOf((cluster as ServiceCluster).simulation.hostOf('n1'))?.threads ?? [];
      // An interrupt at the start of each turn moves the steps to the thread that runs.
      new Debuggee(thread as Thread, { onStop, wantsStop: () => true, onRestart: () => undefined }).attach();
    };
    // Only some seeds preempt threads between two system calls.
    for (let seed = 1; counts.preemptions === 0 && seed < 30; seed++) {
      const plan = requestsPlan(system, [{ kind: 'kill', node: 'n1', atMs: 650, untilMs: 750 }], seed);
      const underTest = await systemUnderTestOf(plan);
      const hashWith = async (visit: ReplayStop['visit']) =>
        (
          await replayWithStop(
            plan,
            underTest,
            { moment: { kind: 'time', ms: 0 }, visit },
            new AbortController().signal,
          )
        ).hash;
      expect(await hashWith(stepThrough)).toBe(await hashWith(() => undefined));
    }
    expect(counts.steps).toBeGreaterThan(10_000);
    expect(counts.preemptions).toBeGreaterThan(0);
  },
);
