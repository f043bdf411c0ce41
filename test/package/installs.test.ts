/** Each way to install Clew gives a project in which it runs. */

import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { managers, npm } from './old-project.ts';
import { commitCheckout, expectInstalled } from './installs.ts';
import { tarball } from './packed.ts';

const folder = temporaryFolder('installs');
const source = `file:${join(folder, 'clew.tgz')}`;
beforeAll(() => copyFile(tarball(), join(folder, 'clew.tgz')));

for (const manager of managers)
  it(`Clew runs when ${manager.name} installs the package`, { tags: manager === npm ? [] : ['exhaustive'] }, () =>
    expectInstalled(folder, manager, source),
  );

it('Clew runs when install scripts are off', { tags: ['exhaustive'] }, () =>
  expectInstalled(folder, { ...npm, add: [...npm.add, '--ignore-scripts'] }, source),
);

// Each install from git is a build, so the other managers are in test/slow/package.
it('Clew runs when npm installs it from git', { tags: ['exhaustive'] }, async () =>
  expectInstalled(folder, npm, await commitCheckout(folder)),
);
