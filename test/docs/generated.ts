import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { expect } from 'vitest';
import { withTable } from '../../bench/known-bugs/tables.ts';
import { packageRoot } from '../../src/core/package.ts';

/** Expects `text` between the marks `<!-- name -->` and `<!-- end of name -->` of a page. `vitest -u` writes it there. */
export async function expectGenerated(page: string, name: string, text: string): Promise<void> {
  const filepath = join(packageRoot, page);
  const expected = withTable(readFileSync(filepath, 'utf8'), name, text);
  await expect(await format(expected, { ...(await resolveConfig(filepath)), filepath })).toMatchFileSnapshot(filepath);
}
