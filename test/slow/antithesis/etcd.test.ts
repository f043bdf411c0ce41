/** etcd's own test suite for Antithesis, as its Go module has it. Needs Go, gcc, Compose and a static BusyBox. */

import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { canSimulateProjects } from '../../compose/projects.ts';
import { inRepository } from '../../go/go.ts';
import { busyboxLayer, savedImage, type TarEntry } from '../../sim/containers/archives.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('antithesis-etcd');
const suite = 'go.etcd.io/etcd/tests/v3';

/** Builds packages of one version into `bin`, and returns `go` for their module. */
async function build(name: string, packages: readonly string[], version: string, hasRaceDetector: boolean) {
  const cwd = join(folder, name);
  mkdirSync(cwd);
  const go = (...words: string[]) => execa('go', words, { cwd, env: { CGO_ENABLED: hasRaceDetector ? '1' : '0' } });
  await go('mod', 'init', 'example.com/build');
  await go('get', ...packages.map((one) => `${one}@${version}`));
  await go('build', hasRaceDetector ? '-race' : '-trimpath', '-o', `${folder}/bin/`, ...packages);
  return go;
}

const file = (name: string, source = `/${name}`): TarEntry => ({ name, mode: 0o755, content: readFileSync(source) });
const built = (name: string, program: string): TarEntry => file(name, join(folder, 'bin', program));

async function saveImage(name: string, files: readonly TarEntry[], command?: readonly string[]): Promise<void> {
  const layer = await busyboxLayer([{ name: 'etc/group', content: 'root:x:0:\n' }, ...files]);
  writeFileSync(join(folder, 'images', `${name}.tar`), await savedImage(name, [layer], command));
}

it("etcd's suite passes a simulated run with faults", { timeout: 1_800_000 }, async ({ skip }) => {
  skip(!canSimulateProjects, 'needs Compose, a static BusyBox and Linux on x86-64');
  const commands = ['entrypoint', 'robustness/traffic', 'robustness/finally'];
  const packages = commands.map((name) => `${suite}/antithesis/test-template/${name}`);
  const go = await build('client', packages, 'v3.7.4', true);
  await build('server', ['go.etcd.io/etcd/server/v3'], 'v3.7.5', false);

  mkdirSync(join(folder, 'images'));
  await saveImage('ubuntu', []);
  await saveImage('etcd-server', [built('etcd', 'server')], ['/etcd']);
  await saveImage('etcd-client', [
    file('lib/x86_64-linux-gnu/libc.so.6'),
    file('lib/x86_64-linux-gnu/libresolv.so.2'),
    file('lib64/ld-linux-x86-64.so.2'),
    built('opt/antithesis/entrypoint/entrypoint', 'entrypoint'),
    built('opt/antithesis/test/v1/robustness/singleton_driver_traffic', 'traffic'),
    built('opt/antithesis/test/v1/robustness/finally_validation', 'finally'),
  ]);
  const { stdout: source } = await go('list', '-m', '-f', '{{.Dir}}', suite);
  cpSync(join(source, 'antithesis/config/docker-compose-3-node.yml'), join(folder, 'compose.yml'));

  const words = ['fuzz', 'compose.yml', '--seeds', '1', '--jobs', '1', '--no-shrink', '--verbose'];
  const options = { cwd: folder, env: { CLEW_IMAGES: join(folder, 'images') } };
  const { stdout } = await execa(process.execPath, [inRepository('src/cli/clew.mjs'), ...words], options);
  expect(stdout).toMatch(/finally_validation +1 +1 /);
  expect(stdout).toMatch(/driver_traffic +1 +1 +0 +1\n/);
});
