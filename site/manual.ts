/** Copies the manual for VitePress, and derives the sidebar from its table of contents. */

import { cpSync, existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, sep } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { read, root } from './repository.ts';

const pages = globSync(['README.md', 'CHANGELOG.md', 'docs/*.md', 'docs/*/*.md'], { cwd: root }).map((path) =>
  path.replaceAll(sep, '/'),
);
const images = 'docs/images/';

const onSite = (path: string): string => path.replace('README.md', 'index.md');

/** Code is matched too, so that nothing within it is taken for a comment or a link. */
const markup = /^ *(`{3,}).*\n[^]*?^ *\1$|`[^`\n]*`|<!--[^]*?-->|\[((?:`[^`]*`|[^[\]`])*)\]\((?!\w+:|#)([^)\s]+)\)/gm;

function convert(page: string, source: string | undefined): string {
  return read(page).replaceAll(markup, (whole, _, text: string, link: string | undefined) => {
    if (link === undefined) return whole.startsWith('<!--') ? '' : whole;
    const target = posix.join(posix.dirname(page), link);
    const [path = ''] = target.split('#');
    if (!existsSync(join(root, path))) throw new Error(`${page} links to ${path}, which does not exist`);
    if (pages.includes(path) || path.startsWith(images)) return `[${text}](${onSite(link)})`;
    if (source !== undefined) return `[${text}](${source}/${target})`;
    return path.endsWith(text) ? `\`${path}\`` : `${text} (\`${path}\`)`;
  });
}

/** A link to another file of the repository leads to that file below the URL `source`. Without one, it becomes the path. */
export function copyManual(folder: string, source: string | undefined): void {
  for (const page of pages) {
    const copy = join(folder, onSite(page));
    mkdirSync(dirname(copy), { recursive: true });
    // A search should lead to the present behaviour.
    const isAboutThePast = page === 'CHANGELOG.md' || page === 'docs/guides/upgrading-clew.md';
    const frontMatter = isAboutThePast ? '---\nsearch: false\n---\n\n' : '';
    writeFileSync(copy, frontMatter + convert(page, source));
  }
  cpSync(join(root, images), join(folder, images), { recursive: true });
}

/** A group for each heading of docs/README.md, with the links that begin its list items and table rows. */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const groupsOf = (markdown: string, mark: string): DefaultTheme.SidebarItem[] =>
    markdown
      .split(`\n${mark} `)
      .slice(1)
      .map((section, i) => {
        const [own = ''] = section.split('\n#');
        const links = Array.from(own.matchAll(/^(?:-|\d+\.|\|) \[(.+?)\]\((.+?)\)/gm), ([, text = '', path = '']) => ({
          text,
          link: `/docs/${onSite(path)}`,
        }));
        const groups = groupsOf(section, `${mark}#`);
        const isOpen = mark === '##' && (i === 0 || groups.length > 0);
        return { text: own.slice(0, own.indexOf('\n')), collapsed: !isOpen, items: [...links, ...groups] };
      });
  return groupsOf(read('docs/README.md'), '##');
}
