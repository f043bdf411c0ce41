/** Writes docs/api from the docstrings of the exports. With `--check`, it only fails if those pages are out of date. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Application, normalizePath, TSConfigReader } from 'typedoc';
import { manifest, root } from '../repository.ts';
import { renderPage } from './markdown.ts';
import { layOut } from './pages.ts';

const { values } = parseArgs({ options: { check: { type: 'boolean', default: false } } });

const entries = new Map(
  Object.entries(manifest.exports).flatMap(([name, paths]) =>
    typeof paths === 'string'
      ? []
      : [[`clew${name.slice(1)}`, normalizePath(join(root, paths['clew-source']))] as const],
  ),
);

const typedoc = await Application.bootstrap(
  {
    entryPoints: [...entries.values()],
    tsconfig: join(root, 'tsconfig.build.json'),
    skipErrorChecking: true,
    excludeInternal: true,
    excludeProtected: true,
    excludeExternals: true,
    disableGit: true,
    sourceLinkTemplate: '{path}',
    readme: 'none',
    jsDocCompatibility: { defaultTag: false },
    sort: ['source-order'],
  },
  [new TSConfigReader()],
);
const project = await typedoc.convert();
if (project === undefined || typedoc.logger.hasErrors()) throw new Error('TypeDoc could not read the source');

const layout = layOut(
  Array.from(entries, ([name, path]) => {
    const module = project.children?.find(({ sources }) => sources?.[0]?.fullFileName === path);
    if (module === undefined) throw new Error(`TypeDoc has no module for ${name}`);
    return { name, module };
  }),
);
const texts = new Map(layout.pages.map((page) => [page.file, renderPage(page, layout)]));
const folder = join(root, 'docs/api');

if (values.check) {
  const isCurrent = (file: string): boolean =>
    existsSync(join(folder, file)) && readFileSync(join(folder, file), 'utf8') === texts.get(file);
  const stale = [...new Set([...texts.keys(), ...readdirSync(folder)])].filter((file) => !isCurrent(file));
  if (stale.length > 0) throw new Error(`out of date in docs/api: ${stale.join(', ')}. Run: npm run docs:reference`);
} else {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  for (const [file, text] of texts) writeFileSync(join(folder, file), text);
}
