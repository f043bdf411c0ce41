/** Decides whether a stored run of Maelstrom nodes may start the program that its settings name. */

import { isAbsolute, relative, sep } from 'node:path';
import type { Settings } from '../../definitions/protocol.ts';
import { locate, projectRoot } from '../../../systems/servers/maelstrom-program.ts';
import { UsageError } from '../../core/errors.ts';
import { whyNotOwn } from './modules.ts';

async function whyNotStarted({ bin = 'maelstrom-node', args = [] }: Settings, source: string): Promise<string | null> {
  if (typeof bin !== 'string') return 'that is no path';
  const [root, path] = [projectRoot(), isAbsolute(bin) ? bin : locate(bin)];
  // A module has to export a system. A program shows no such sign, so keep out tools and their options.
  if (relative(root, path).split(sep).includes('node_modules')) return 'it belongs to an installed package';
  if (![args].flat().every((word) => typeof word === 'string' && /^\w[\w-]*$/.test(word)))
    return `its arguments are not plain words: ${JSON.stringify(args)}`;
  return whyNotOwn(root, path, source);
}

/**
 * Throws a UsageError unless the program is where a trusted module would be. Its content may have changed, since each fix
 * rebuilds it. `option` goes before the name of the system, on a command line that gives consent.
 */
export async function refuseForeignProgram(settings: Settings, source: string, option: string): Promise<void> {
  const why = await whyNotStarted(settings, source);
  if (why === null) return;
  throw new UsageError(
    `${source} names the program ${JSON.stringify(settings['bin'])}, which is not started: ${why}. ` +
      `If you know and trust it, name the system yourself: ${option} maelstrom`,
  );
}
