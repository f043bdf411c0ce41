import { expect, it, vi } from 'vitest';
import { findGo } from '../../../src/cluster/go/tool.ts';
import { runTest } from '../../../src/public/index.ts';
import { refuseChosenCommands } from '../../../src/runner/build/native-programs.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { system } from '../../go/cgo/ids.clew.ts';
import { inRepository } from '../../go/go.ts';
import { canCompile } from '../../sim/linux/compile.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const module = inRepository('test/go/cgo/ids.clew.ts');
const storeDirectory = temporaryFolder('cgo');
const canRun = canCompile && findGo() !== null;

it.runIf(canRun)('a Go program with cgo runs as a Linux program, and Clew says so', async () => {
  const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const { valid } = await runTest({
    system: module,
    cluster: 'sim',
    faults: [],
    nodes: 1,
    timeLimitS: 1,
    storeDirectory,
  });
  expect(valid).toBe(true);
  expect(printed.mock.calls.join()).toMatch(/ids is simulated as a Linux program.*the package ids needs cgo/);
  printed.mockRestore();
});

it.runIf(canRun)('a stored plan may not choose the arguments of such a program', async () => {
  const plan = { system: module, settings: { flags: ['--exec'] } };
  await expect(refuseChosenCommands(plan, { system: normalize(system), module }, 'the run')).rejects.toThrow(
    'name the system yourself',
  );
});
