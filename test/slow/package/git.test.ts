import { it } from 'vitest';
import { managers, npm } from '../../package/old-project.ts';
import { commitCheckout, expectInstalled } from '../../package/installs.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { sample } from '../../sample.ts';

const folder = temporaryFolder('git');

const others = managers.filter((manager) => manager !== npm);

it.each(sample(others, 1))('Clew runs when $name installs it from git', { timeout: 1_200_000 }, async (manager) => {
  const url = await commitCheckout(folder);
  // Yarn wants a host in every URL, and git ignores that of a file.
  await expectInstalled(folder, manager, manager.name === 'yarn' ? url.replace('://', '://127.0.0.1') : url);
});
