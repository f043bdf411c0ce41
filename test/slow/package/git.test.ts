import { it } from 'vitest';
import { managers, npm } from '../../package/old-project.ts';
import { commitCheckout, expectNodeUnchanged } from '../../package/on-node-20.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { sample } from '../../sample.ts';

const folder = temporaryFolder('git');

const others = managers.filter((manager) => manager !== npm);

it.each(sample(others, 1))(
  'the project keeps its Node when $name installs Clew from git',
  { timeout: 1_200_000 },
  async (manager) => {
    const url = await commitCheckout(folder);
    // Yarn wants a host in every URL, and git ignores that of a file.
    await expectNodeUnchanged(folder, manager, manager.name === 'yarn' ? url.replace('://', '://127.0.0.1') : url);
  },
);
