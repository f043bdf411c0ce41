// @module-tag long
/** A failure of a C server in another folder, and from its pack. test/slow/replay has the other languages. */

import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { clew } from '../../cli/clew.ts';
import { canCompile } from '../../sim/linux/compile.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { copyProject, makeProject, parsed, testWords } from '../replay/project.ts';

describe.runIf(canCompile)('a failure of a native program', () => {
  const folder = temporaryFolder('elsewhere');
  const [home, pack] = [join(folder, 'home'), join(folder, 'failure.clewpack')];
  const at = (cwd: string, ...words: readonly string[]) => clew(words, { XDG_CACHE_HOME: folder }, undefined, cwd);
  let hash = '';

  beforeAll(async () => {
    const result = parsed(await at(makeProject(home, 'c'), ...testWords('c')));
    expect(result.valid).toBe(false);
    ({ hash } = result);
  });

  it('replays exactly in another folder, also from its schedule file', async () => {
    const copy = copyProject(home, join(folder, 'a/much longer/path'));
    const said = await at(copy, 'replay', 'store/latest/schedule.json');
    expect(said.stdout).toContain(`the same run, event by event: hash ${hash}`);
    expect(said.stderr).not.toContain('may not be exact');
  });

  it('replays from its pack without the project, but only with consent', async () => {
    writeFileSync(join(home, '.env'), 'TOKEN=1\n');
    const refused = await at(home, 'pack', 'store', '--include', '.env', '--refuse-secrets');
    expect([refused.code, existsSync(join(home, 'store/latest/run.clewpack'))]).toEqual([254, false]);
    const packed = await at(home, 'pack', 'store', '--include', '.env', '--allow-secrets');
    expect(packed.stdout).toContain(`warning: ${home}/.env seems to have environment variables`);
    renameSync(join(home, 'store/latest/run.clewpack'), pack);
    const copy = copyProject(home, join(folder, 'own'));
    rmSync(home, { recursive: true });

    const { stdout: list } = await at(folder, 'pack', '--list', pack);
    expect(list).toContain(`${home}/server\n`);
    expect(list).toMatch(/libc\.so/);
    expect(list).not.toContain('server.py');
    const untrusted = await at(folder, 'replay', pack);
    expect([untrusted.code, untrusted.stderr]).toEqual([254, expect.stringContaining('--trust')]);
    const replayed = await at(folder, 'replay', pack, '--trust', '--json');
    expect(parsed(replayed)).toMatchObject({
      hash,
      outcome: 'exact',
      command: expect.stringContaining(pack) as string,
    });
    expect(replayed.stderr).not.toContain('may not be exact');
    expect(parsed(await at(copy, 'replay', pack, '--system', './ids.clew.mjs', '--json')).outcome).toBe('exact');
  });
});
