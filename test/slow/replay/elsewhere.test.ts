/** Failures of programs in each language replay exactly in other folders, as another user, and without their installation. */

import { chmodSync, existsSync, globSync, mkdirSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { findTool } from '../../../src/cluster/tools.ts';
import { clew, clewAlone, main } from '../../cli/clew.ts';
import { copyProject, makeProject, parsed, testWords, type Language } from '../../runner/replay/project.ts';
import { canSimulate } from '../../sim/linux/compile.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { sample } from '../../sample.ts';

const tools = { c: 'gcc', go: 'go', wasm: 'go', java: 'javac', python: '/usr/bin/python3', node: 'sh' } as const;
const isRoot = process.getuid?.() === 0;
const nobody = 65_534;

const paths = [
  ...['p', 'project', 'a/b/c/d/e/f/g', 'with space', 'größer', 'x'.repeat(17), 'y'.repeat(100), 'v1.2+3/src'],
  ...[`${'long/'.repeat(40)}end`, 'home/home'],
];

/** The folders and files without which the language's programs can't start. */
function installationOf(language: Language): readonly string[] {
  const home = (tool: string): string => dirname(dirname(realpathSync(findTool(tool) ?? '')));
  if (language === 'python') return [...globSync('/usr/lib/python3*'), realpathSync(tools.python)];
  if (language === 'java') return [home('java'), ...globSync('/etc/java*')];
  if (language === 'c') return [realpathSync(findTool('cp') ?? '')];
  return language === 'node' ? [] : [home('go')];
}

describe.each(Object.keys(tools) as Language[])('a failure of a program in %s', (language) => {
  const folder = temporaryFolder(`replay-${language}`);
  const home = join(folder, 'home');
  const isInstalled = canSimulate && (existsSync(tools[language]) || findTool(tools[language]) !== null);
  const lacks = `it needs Linux on x86-64, and ${tools[language]}`;
  let hash = '';
  const expectExact = (said: { readonly stdout: string; readonly stderr: string }): void => {
    expect(said.stdout, said.stderr).toContain('{');
    expect(parsed(said), said.stderr).toMatchObject({ valid: false, hash, outcome: 'exact' });
    expect(said.stderr).not.toContain('may not be exact');
  };
  const replay = ['replay', 'store/latest', '--json', '--no-variations'];

  beforeAll(async () => {
    if (!isInstalled) return;
    chmodSync(folder, 0o755);
    const { stdout, stderr } = await execa(process.execPath, [main, ...testWords(language)], {
      cwd: makeProject(home, language),
      reject: false,
    });
    expect(stdout, stderr).toContain('"valid":false');
    ({ hash } = parsed({ stdout }));
  });

  it('replays exactly in other folders', async ({ skip }) => {
    skip(!isInstalled, lacks);
    for (const [i, path] of sample([...paths.entries()], 2))
      expectExact(await clew(replay, {}, undefined, copyProject(home, join(folder, 'copies', path), i)));
  });

  it('replays exactly as another user', async ({ skip }) => {
    skip(!isInstalled, lacks);
    skip(!isRoot, 'only root can change the user');
    const own = join(folder, 'user');
    const cwd = copyProject(home, join(own, 'checkout'));
    await execa('chown', ['-hR', `${nobody}:${nobody}`, own]);
    await execa('chmod', ['-R', 'g+w', own]);
    const env = { PATH: process.env['PATH'] ?? '', HOME: own, XDG_CACHE_HOME: join(own, 'cache') };
    const options = { cwd, env, extendEnv: false, uid: nobody, gid: nobody, reject: false } as const;
    expectExact(await execa(process.execPath, [main, ...replay], options));
  });

  it('replays exactly from its pack, without the project and the program', async ({ skip }) => {
    skip(!isInstalled, lacks);
    skip(!isRoot, 'only root can hide the installation');
    const [pack, empty] = [join(folder, 'failure.clewpack'), join(folder, 'empty')];
    const packed = await clewAlone(['pack', 'store/latest', '--output', pack], {}, undefined, home);
    expect(packed.code, packed.stderr).toBe(0);
    rmSync(home, { recursive: true });
    mkdirSync(empty);
    // In a mount namespace of its own, an empty folder or file covers each part.
    const hide = installationOf(language).map(
      (path) => `if [ -d '${path}' ]; then mount -t tmpfs none '${path}'; else mount --bind nothing '${path}'; fi`,
    );
    const script = ['set -e', ': > nothing', ...hide, 'exec "$@"'].join('\n');
    const words = ['-mn', 'sh', '-c', script, 'sh', process.execPath, main, 'replay', pack, '--trust', '--json'];
    expectExact(
      await execa('unshare', words, { cwd: empty, env: { XDG_CACHE_HOME: join(empty, 'cache') }, reject: false }),
    );
  });
});
