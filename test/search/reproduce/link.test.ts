import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/package.ts';
import { link, readPart } from '../../../src/search/reproduce/link.ts';

const first = `/** About the file. */

import { once, on } from 'node:events';
import { second } from './second.ts';

/** About the function. */
export function first() {
  return once(second);
}

export const unused = () => on(alsoUnused);
const alsoUnused = 1;
`;

const second = `import { setTimeout as sleep } from 'node:timers/promises';
import { once } from 'node:events';

export const second = { unused: once };
await sleep(1);
`;

it('linking keeps what is used, with its comments and imports, and each statement that declares nothing', () => {
  expect(link([first, second], 'first();')).toEqual({
    imports: ["import { once } from 'node:events';", "import { setTimeout as sleep } from 'node:timers/promises';"],
    body: `/** About the function. */
function first() {
  return once(second);
}

const second = { unused: once };
await sleep(1);

first();`,
  });
});

it('the types of the parts leave no blanks in their code', async () => {
  const { format } = await import('prettier');
  const parts = globSync('src/search/reproduce/parts/*.ts', { cwd: packageRoot }).map((path) => basename(path, '.ts'));
  expect(parts).toContain('common');
  for (const part of parts) {
    const code = readPart(part);
    // Linking drops blank lines between statements, and writes the imports anew.
    const lines = (text: string) => text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('import'));
    const formatted = await format(code, { parser: 'acorn', singleQuote: true, printWidth: 120 });
    expect(lines(code), part).toEqual(lines(formatted));
  }
});
