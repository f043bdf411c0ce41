/** Starts one case on one kind of cluster, and prints what it says: `one.ts FOLDER NAME[:SETTING=VALUE] KIND`. */

import { join } from 'node:path';
import type { ClusterKind } from '../../../src/cluster/cluster.ts';
import { messageOf } from '../../../src/core/errors.ts';
import { clusterFor } from '../../../src/runner/resolve/select-cluster.ts';
import { clusterOf } from '../../../src/runner/build/create-cluster.ts';
import { neededBy, settingsHere, type ServerSystem } from '../../../src/definitions/server.ts';
import { normalize } from '../../../src/definitions/definition.ts';

const [folder, asked, kind] = process.argv.slice(2) as [string, string, ClusterKind];
const [name, setting] = asked.split(':');
const module = join(folder, `${name}.clew.ts`);
const { system } = (await import(module)) as { readonly system: ServerSystem };
const say = (text: string): void => void process.stdout.write(`${text}\n`);

try {
  await clusterFor({ system: normalize(system), module }, kind);
  const settings = settingsHere(system, Object.fromEntries(setting === undefined ? [] : [setting.split('=')]) as never);
  const plan = {
    cluster: kind,
    mutant: null,
    settings,
    seed: 1,
    simulator: {},
    nodes: ['n1'],
    needs: neededBy(system),
  };
  const cluster = await clusterOf(
    plan,
    { system: normalize(system), module },
    { runId: `case${process.pid}`, directory: null },
  );
  cluster.onEvent(({ kind: what, node, name: text }) => {
    if (what === 'log') say(text.startsWith('clients: ') ? text.slice('clients: '.length) : `${node}: ${text}`);
  });
  try {
    await cluster.drive(() => cluster.start());
  } finally {
    await cluster.stop();
  }
} catch (thrown) {
  say(`ends: ${messageOf(thrown)}`);
}
// Connections of the setup may still be open.
process.stdout.write('', () => process.exit());
