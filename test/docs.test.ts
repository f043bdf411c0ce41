/** The links of the documents and of Clew's messages lead somewhere, and the manual's tables of contents name every page. */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { manualPages } from './docs/pages.ts';

const root = resolve(import.meta.dirname, '..');
const pages = globSync(
  [
    '*.md',
    '{src/*,nemesis,checkers,reports,systems,site}/README.md',
    '{docs,bench,test}/*.md',
    '{docs,bench,test}/*/*.md',
    'bench/known-bugs/*/*.md',
  ],
  {
    cwd: root,
  },
);

/** A page without its blocks of code, in which `#` and `](` mean something else. */
const prose = (path: string): string =>
  readFileSync(resolve(root, path), 'utf8').replaceAll(/^ *(`{3,}).*\n[^]*?^ *\1$/gm, '');

/** The anchors that GitHub gives the headings of a page. */
const anchors = (path: string): readonly string[] =>
  Array.from(prose(path).matchAll(/^#+ (.+)$/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

const links = (page: string): readonly string[] =>
  Array.from(prose(page).matchAll(/\]\((?!\w+:)([^)\s]+)\)/g), ([, link = '']) => link);

/** The generated reference has thousands of links to a few long pages. */
const knownAnchors = new Map<string, readonly string[]>();

function hasAnchor(path: string, anchor: string): boolean {
  const all = knownAnchors.get(path) ?? anchors(path);
  knownAnchors.set(path, all);
  return all.includes(anchor);
}

function leadsSomewhere(page: string, link: string): boolean {
  const [file = '', anchor] = link.split('#');
  const target = file === '' ? join(root, page) : join(root, dirname(page), file);
  return existsSync(target) && (anchor === undefined || !target.endsWith('.md') || hasAnchor(target, anchor));
}

it('every link names a file that exists, and a heading in it', () => {
  const all = pages.flatMap((page) => links(page).map((link) => ({ page, link })));
  expect(all.length).toBeGreaterThan(100);
  expect(all.filter(({ page, link }) => !leadsSomewhere(page, link))).toEqual([]);
});

it('the tables of contents list every page of the manual', () => {
  const listed = ['docs', 'docs/guides', 'docs/reference'].flatMap((folder) =>
    links(`${folder}/README.md`).map((link) => posix.join(folder, link)),
  );
  expect(manualPages().filter((page) => !listed.includes(page))).toEqual([]);
});

it('every page that a release has named still exists, and has that heading', () => {
  const named = readFileSync(join(root, 'test/docs/named-by-releases.txt'), 'utf8').trim().split('\n');
  expect(named.length).toBeGreaterThan(50);
  expect(named.filter((link) => !leadsSomewhere('README.md', link))).toEqual([]);
});

it('every page that a message, a template or a comment names exists, and has that heading', () => {
  const sources = globSync(
    '{src,checkers,nemesis,reports,systems,examples,packaging}/**/*.{ts,js,mjs,cjs,json,yml,md,go,py,c}',
    { cwd: root, exclude: (name) => name.endsWith('node_modules') },
  );
  // An address on the web is matched too, so that a path inside it is not.
  const named = /https?:\S+|\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g;
  const all = sources.flatMap((source) =>
    (readFileSync(join(root, source), 'utf8').match(named) ?? [])
      .filter((link) => link.startsWith('docs/'))
      .map((link) => ({ source, link })),
  );
  expect(all.length).toBeGreaterThan(20);
  expect(all.filter(({ link }) => !leadsSomewhere('README.md', link))).toEqual([]);
});
