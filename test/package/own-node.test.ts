/** Clew runs in a project on an old Node, and does not change that project's Node. */

import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { managers, npm } from './old-project.ts';
import { commitCheckout, expectNodeUnchanged } from './on-node-20.ts';
import { tarball } from './packed.ts';

const folder = temporaryFolder('own-node');
const source = `file:${join(folder, 'clew.tgz')}`;
beforeAll(() => copyFile(tarball(), join(folder, 'clew.tgz')));

for (const manager of managers)
  it(
    `the project keeps its Node when ${manager.name} installs the package`,
    { tags: manager === npm ? [] : ['exhaustive'] },
    () => expectNodeUnchanged(folder, manager, source),
  );

it('the project keeps its Node when install scripts are off', { tags: ['exhaustive'] }, () =>
  expectNodeUnchanged(folder, { ...npm, add: [...npm.add, '--ignore-scripts'] }, source),
);

// Each install from git is a build, so the other managers are in test/slow/package.
it('the project keeps its Node when npm installs Clew from git', { tags: ['exhaustive'] }, async () =>
  expectNodeUnchanged(folder, npm, await commitCheckout(folder)),
);
