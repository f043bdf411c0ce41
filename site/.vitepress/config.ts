import { defineConfig, type MarkdownRenderer } from 'vitepress';
import { sidebar } from '../manual.ts';
import { anchorOf, manifest } from '../repository.ts';

/** Vue would evaluate `{{ … }}` outside blocks of code. */
function escapeBraces({ renderer: { rules } }: MarkdownRenderer): void {
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    if (render !== undefined) rules[name] = (...given) => render(...given).replaceAll('{{', '&#123;&#123;');
  }
}

/** A report is no page of VitePress, whose router leaves only links with a target to the browser. */
function openReportsDirectly({ core }: MarkdownRenderer): void {
  core.ruler.push('reports', ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? []))
      if (token.attrGet('href')?.endsWith('/report.html')) token.attrSet('target', '_self');
  });
}

export default defineConfig({
  title: 'Clew',
  description: manifest.description,
  srcDir: 'pages',
  srcExclude: ['public/**'],
  outDir: 'dist',
  metaChunk: true,
  // Without an icon, browsers ask for /favicon.ico.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    // The pages are written for GitHub, where `<run>` and `{ reads: 0.9 }` are no components or attributes.
    html: false,
    attrs: { disable: true },
    linkify: false,
    anchor: { slugify: anchorOf },
    config: (markdown) => void markdown.use(escapeBraces).use(openReportsDirectly),
  },
  // The search index is one large chunk, which only a search loads.
  vite: { build: { chunkSizeWarningLimit: 3000 } },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: 'Fields', link: '/docs/api/definitions' },
      { text: 'Example reports', link: '/examples' },
      { text: manifest.version, link: '/CHANGELOG' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch: { searchOptions: { combineWith: 'AND' } } } },
  },
});
