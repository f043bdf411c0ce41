import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

it('a syntax error is located even if the directory in which esbuild was loaded is gone', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'clew-load-'));
  const broken = join(folder, 'broken.ts');
  await writeFile(broken, 'export const system = = 1;\n');
  const script = `
    const { mkdtempSync, rmdirSync } = await import('node:fs');
    const home = process.cwd();
    const gone = mkdtempSync(${JSON.stringify(join(folder, 'gone-'))});
    process.chdir(gone);
    await import('esbuild').then(({ transform }) => transform('1'));
    process.chdir(home);
    rmdirSync(gone);
    const { importModule } = await import('./src/runner/resolve/load-module.ts');
    await importModule(${JSON.stringify(broken)}).catch(({ message }) => console.log(message));
    process.exit();`;
  try {
    const { stdout } = await execa(process.execPath, [
      '--conditions=clew-source',
      '--input-type=module',
      '--eval',
      script,
    ]);
    expect(stdout).toContain('broken.ts:1:23: Unexpected "="');
  } finally {
    await rm(folder, { recursive: true });
  }
});
