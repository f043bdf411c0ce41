/** What the definitions of this folder share. `nodeProgram` is Node.js, on the machines or in their image. */

import { readFileSync } from 'node:fs';
import { Refused, type Json, type ServerNode } from 'clew/system';

export async function ask({ host }: Pick<ServerNode, 'host'>, ...path: readonly Json[]): Promise<Json> {
  const url = `http://${host}:8080/${path.map(String).join('/')}`;
  const response = await fetch(url).catch(() => Promise.reject(new Error('no response')));
  if (!response.ok) throw new Refused(await response.text());
  return (await response.json()) as Json;
}

/** The tests on Docker name an image that has only Node.js. */
const image = process.env['PATHS_IMAGE'];
const nodeProgram = image === undefined ? 'node' : '/bin/node';

export const runOf =
  (version: string) =>
  ({ settings }: ServerNode, _isRestart?: boolean, joined?: Json) => ({
    command: [nodeProgram, 'server.mjs', version, (settings['trait'] as string | undefined) ?? 'none'],
    env: { JOINED: String(joined !== undefined) },
  });

export const lockedServer = {
  ...(image !== undefined && { image }),
  sizes: [3],
  claims: [],
  files: () => ({
    'server.mjs': readFileSync(`${import.meta.dirname}/server.mjs`, 'utf8'),
    'register.mjs': "process.getBuiltinModule('node:fs').writeFileSync('registration', '1');",
  }),
  run: runOf('1'),
  afterEachStart: (node: ServerNode) => ask(node, 'unlock'),
  ready: (node: ServerNode) => ask(node, 'ready'),
  // This is not synced, so Clew has to do that.
  afterStart: () => [{ command: [nodeProgram, 'register.mjs'] }],
};
