import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { SiteHold } from '../../../src/cluster/sites.ts';
import { hasInterpreterMain } from '../../../src/sim/linux/sites/interpreters.ts';
import { readSections } from '../../../src/sim/linux/sites/sections.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';
import { simulated } from './simulated.ts';

const folder = temporaryFolder('interpreters');

/** The sites that the program reaches after its first half second, when a search would ask for functions. */
async function sitesOf(name: string, holds: readonly SiteHold[] = []) {
  const names: string[] = [];
  const { how } = await simulated([join(folder, name)], {
    onStart({ world }) {
      const { sites } = world.holds;
      sites.set(holds);
      sites.listen({ onSite: (_node, site) => names.push(site.name) });
      world.time.control(5e5, () => sites.coverFunctions('n1'));
    },
  });
  return { names, isHeld: how !== 'code 0' };
}

describe.runIf(canCompile)('the functions of an executable', () => {
  beforeAll(() => {
    const build = (name: string, ...flags: readonly string[]): string => {
      const source = join(folder, `${name}.c`);
      writeFileSync(
        source,
        '#include <fcntl.h>\n#include <unistd.h>\nvoid save() { creat("log", 0600); } int main() { sleep(1); save(); }',
      );
      return compile(source, folder, ...flags);
    };
    copyFileSync(build('node'), join(folder, 'php-fpm8.2'));
    build('renamed', '-Dsave=Py_BytesMain', '-rdynamic');
  });

  it('are sites in a compiled server, also if it is called node', async () => {
    expect((await sitesOf('node')).names).toEqual(['entry of save', 'open log in save < main']);
    expect(hasInterpreterMain(readSections(process.execPath))).toBe(true);
  });

  it('are no sites if it has the name or the main function of an interpreter', async () => {
    expect((await sitesOf('php-fpm8.2')).names).toEqual(['open log in thread php-fpm#.#']);
    expect((await sitesOf('renamed')).names).toEqual(['open log in thread renamed']);
  });

  it.each(['entry of save', 'open log in save < main'])(
    'still stop an interpreter whose schedule names "%s"',
    async (site) => {
      expect(await sitesOf('php-fpm8.2', [{ node: 'n1', site, stops: 'thread' }])).toEqual({
        names: [site],
        isHeld: true,
      });
    },
  );
});
