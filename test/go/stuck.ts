/** Builds the program `stuck` with any version of Go, and reads its goroutines in the simulator. */

import { copyFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { buildProgram, type Target } from '../../src/cluster/go/build.ts';
import { startLinux } from '../../src/sim/linux/start.ts';
import type { SimulatedHost } from '../../src/sim/os/host.ts';
import type { Process } from '../../src/sim/os/process.ts';
import { makeSimulation } from '../../src/sim/programs/simulation.ts';
import { compileWasi, startWasi } from '../../src/sim/wasm/start.ts';
import { inRepository } from './go.ts';

/** A stripped program, from a copy below `parent` whose go.mod admits each toolchain. */
export function buildStuck(parent: string, target: Target, env: Record<string, string> = {}): Promise<string> {
  const folder = mkdtempSync(join(parent, 'module-'));
  mkdirSync(join(folder, 'stuck'));
  copyFileSync(inRepository('test/go/programs/stuck/main.go'), join(folder, 'stuck/main.go'));
  writeFileSync(join(folder, 'go.mod'), 'module clew.test/programs\ngo 1.19\n');
  const flags = ['-ldflags=-s -w'];
  return buildProgram({ folder, flags, targets: ['./stuck'], env: { CGO_ENABLED: '0', ...env } }, target);
}

/** Runs it until it has printed its own goroutines, and then reads them. */
export async function parked(path: string) {
  const deployment = { system: { name: 'the test' }, module: '/nowhere/definition.ts' };
  const { world, machines, drive } = makeSimulation({ nodes: ['n1'], seed: 1, deployment } as never);
  const host = machines[0] as SimulatedHost;
  const lines: string[] = [];
  const parent = { line: (text: string) => void lines.push(text), exit: (how: string) => void lines.push(how) };
  const command = { path, argv: [path, 'parked'], env: {}, directory: '/', uid: 0 };
  const sources = { folders: {}, directory: '/' };
  try {
    const stacks = await drive(async () => {
      if (path.endsWith('.wasm')) startWasi(world, host, command, { program: compileWasi(path), sources }, parent);
      else startLinux(world, host, command, parent);
      await world.time.sleep(2e6);
      const [process] = host.processes as Iterable<Process>;
      return process?.stacks?.(false);
    });
    return { printed: lines.join('\n'), stacks: stacks ?? [] };
  } finally {
    host.kill();
  }
}

/** Both blocked goroutines are in functions with inlined calls. */
export async function expectPrintedGoroutines(path: string): Promise<void> {
  const { printed, stacks } = await parked(path);
  const blocked = [...printed.matchAll(/^(goroutine \d+) \[(chan send|sync.*Lock|semacquire)\]:\n([^]*?)^created/gm)];
  expect(blocked).toHaveLength(2);
  expect(
    stacks[0]?.threads
      .filter(({ isBlocked }) => isBlocked)
      .map(({ name, state, frames }) => [
        name,
        state,
        // Before Go 1.22 the wrapper of a `go` statement has the name of a closure.
        frames
          .filter((frame) => /^main\.(?!parked\.func)/.test(frame.function))
          .map((frame) => `${frame.function} ${frame.at}`),
      ]),
  ).toEqual(
    blocked.map(([, name, state, stack = '']) => [
      name,
      // Go 1.19 does not say which kind of semaphore it is.
      state === 'semacquire' ? 'sync.Mutex.Lock' : state,
      [...stack.matchAll(/^(main\.\w+)\(.*\n.*\/(stuck\/main\.go:\d+)/gm)].map(([, called, at]) => `${called} ${at}`),
    ]),
  );
}
