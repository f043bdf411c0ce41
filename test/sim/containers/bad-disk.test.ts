/**
 * A bad disk under the volume of a container, whose log has no checksums.
 * @module-tag long
 * @module-tag exhaustive
 */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { canSimulateProjects, writeProject } from '../../compose/projects.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { source } from '../durability/campaign.ts';
import { compile } from '../linux/compile.ts';
import { saveBusybox } from './archives.ts';

const home = temporaryFolder('bad-volume');
const archive = join(home, 'busybox.tar');
const db = { image: 'busybox', command: 'store safe', working_dir: '/data', volumes: ['data:/data'] };
const definition = `import { system as sets } from ${JSON.stringify(source('sets.clew.ts'))};
  export const system = { ...sets, run: undefined, compose: { file: 'compose.yml', nodes: ['db'] },
    badDisk: { survives: ['errors', 'corruption'] } };`;

const project = (name: string) =>
  writeProject(
    join(home, name),
    { compose: { services: { db }, volumes: { data: {} } }, files: { 'db.mjs': definition } },
    { CLEW_IMAGES: archive },
  );

describe.runIf(canSimulateProjects)('a container with a bad disk', () => {
  beforeAll(async () => {
    const content = readFileSync(compile(source('group-commit.c'), home, '-static'));
    await saveBusybox(archive, [{ name: 'bin/store', mode: 0o755, content }]);
  });

  it('may exit when a call fails at a site', async () => {
    const { code, text } = await project('errors').run('fuzz ./db.mjs --faults disk --seeds 1..4 --jobs 1 --verbose');
    expect(code, text).toBe(0);
    expect(text).toMatch(/runs with each fault: disk 4 .* sites: tried [1-9]/);
  });

  it(
    'fails on a damaged file, whose bytes the report names, and so does its regression file',
    { timeout: 300_000 },
    async () => {
      const { folder, read, run } = project('damage');
      const { code, text } = await run(
        'fuzz ./db.mjs --faults damage --seeds 1..40 --jobs 1 --fail-fast --shrink-budget 3',
      );
      const place = /db’s disk at [^:]+: (?:flipped 1 bit|made a block) of log .*\(bytes? \d+/;
      expect(code, text).toBe(1);
      expect(globSync('store/**/report.html', { cwd: folder }).some((path) => place.test(read(path)))).toBe(true);

      const [schedule = ''] = globSync('store/*/campaign-*/failures/*/schedule.json', { cwd: folder });
      const kept = await run(`keep ${schedule} --system ./db.mjs --budget 1s`);
      expect(kept.code, kept.text).toBe(0);
      const [file = ''] = globSync('clew-regressions/**/*.json', { cwd: folder });
      const replayed = await run(`replay ${file} --system ./db.mjs`);
      expect(replayed.code, replayed.text).toBe(1);
      expect(read('store/latest/report.html')).toMatch(place);
    },
  );
});
