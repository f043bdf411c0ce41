/** Programs from earlier toolchains, which Go downloads. Each has another layout of the runtime's tables or goroutines. */

import { describe, expect, it } from 'vitest';
import { openCodeFile } from '../../../src/sim/linux/sites/code-file.ts';
import { withGo } from '../../go/go.ts';
import { buildStuck, expectPrintedGoroutines } from '../../go/stuck.ts';
import { canSimulate } from '../../sim/linux/compile.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('go-versions');

withGo('a program from an earlier toolchain', () => {
  describe.runIf(canSimulate)('for Linux', () => {
    it.each(['go1.19.13', 'go1.20.14', 'go1.23.12', 'go1.26.3'])(
      'has goroutines and sites: %s',
      async (GOTOOLCHAIN) => {
        const program = await buildStuck(folder, 'linux', { GOTOOLCHAIN });
        await expectPrintedGoroutines(program);
        const [lock] = openCodeFile(program)?.entries().get('entry of main.lock') ?? [];
        expect(lock?.lineAt?.(lock.start)).toBe('stuck/main.go:32');
      },
    );
  });

  it.each(['go1.23.12', 'go1.26.3'])('has goroutines as WebAssembly: %s', async (GOTOOLCHAIN) => {
    await expectPrintedGoroutines(await buildStuck(folder, 'wasm', { GOTOOLCHAIN }));
  });
});
