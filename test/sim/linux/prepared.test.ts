// @module-tag long

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { drawPlan } from '../../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canSimulate } from './compile.ts';
import { system } from './shells.ts';
import { withoutCheck } from '../../../src/runner/plan/rules.ts';

const systemArgument = join(import.meta.dirname, 'shells.ts');

async function run(seed: number, settings: RunPlan['settings'] = {}) {
  const cut = { id: 0, kind: 'power', plan: { shape: 'one', nodes: ['keeper1'] }, atMs: 200, forMs: 50 };
  const plan: RunPlan = {
    ...withoutCheck(
      drawPlan(drawSetup({ systemArgument, system: normalize(system), mutant: null, settings }, seed)),
      'final-restart',
    ),
    simulator: {},
    progress: null,
    course: { kind: 'drawn', nemesis: 'timed', rate: 2, mix: {}, schedule: [cut], lasting: [] },
  };
  const printed: Record<string, string[]> = { keeper1: [], reader1: [] };
  const { hash } = await simulate(plan, await systemUnderTestOf(plan), {
    onEvent: ({ node, kind, name }) => {
      if (kind === 'log') printed[node]?.push(name);
    },
  });
  return { hash, printed };
}

describe.runIf(canSimulate)('native programs with roles', () => {
  it('have the same prepared files in all runs and after a power cut, and the first run is like a later one', async () => {
    const [first, again, other] = [await run(1), await run(1), await run(2)];
    const id = first.printed['keeper1']?.[0];
    expect(id).toMatch(/^id \d+ \d+$/);
    expect(first.printed).toEqual({ keeper1: [id, id], reader1: [id] });
    expect(again).toEqual(first);
    expect(other.printed).toEqual(first.printed);
  });

  it("are prepared in each run if they write outside the node's directory", async () => {
    // The second command needs the file that the first has left there.
    const { printed } = await run(1, { folder: '/var/lib' });
    expect(printed['keeper1']?.[0]).toMatch(/^id \d+ \d+$/);
  });
});

describe.runIf(canSimulate)('the command of a shell', () => {
  const prefix = temporaryFolder('tool');

  it("runs the program on the user's PATH in place of the system's, and that sees its installation", async () => {
    mkdirSync(join(prefix, 'bin'));
    writeFileSync(join(prefix, 'release'), 'my own\n');
    writeFileSync(join(prefix, 'bin/uname'), `#!/bin/sh\ncat ${prefix}/release\n`, { mode: 0o755 });
    vi.stubEnv('PATH', `${prefix}/bin:${process.env['PATH']}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const { printed } = await run(1, { tool: 'env A=1 uname' });
    expect(printed['reader1']?.[0]).toBe('my own');
  });
});

it('a campaign holds its runs to the consistency model that it is given', () => {
  const plan = drawPlan(
    drawSetup({ systemArgument, system: normalize(system), mutant: null, consistency: 'sequential' }, 1),
  );
  expect(plan.consistency).toEqual({ atLeast: 'sequential' });
});
