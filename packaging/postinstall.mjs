/** On an old Node, fetches Clew's own while the network is at hand. Where this does not run, the first command fetches it. */

import { existsSync, linkSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { leastNode, ownNode } from '../src/core/own-node.mjs';

/**
 * Scripts that were written for releases up to 0.4.0 start `node_modules/node/bin/node`. That folder is on no PATH.
 *
 * @param {string} program
 */
function linkAtReleasedPath(program) {
  const modules = dirname(process.cwd());
  const isInProject = basename(modules) === 'node_modules' && process.env['npm_config_global'] !== 'true';
  if (!isInProject || existsSync(join(modules, 'node'))) return;
  mkdirSync(join(modules, 'node/bin'), { recursive: true });
  linkSync(program, join(modules, 'node/bin', basename(program)));
}

try {
  if (Number.parseInt(process.versions.node, 10) < leastNode) linkAtReleasedPath(ownNode());
} catch (error) {
  // A development tool must not fail the installation of a project.
  const reason = error instanceof Error ? error.message : String(error);
  process.stderr.write(`clew: could not install Node ${leastNode}, and will try again when it runs: ${reason}\n`);
}
