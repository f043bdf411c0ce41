/** Builds the manual's site into site/dist. README.md in this folder has the options. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'vitepress';
import { copyManual } from './manual.ts';
import { writeReports } from './reports.ts';

const { values } = parseArgs({ options: { base: { type: 'string', default: '/' }, source: { type: 'string' } } });
const pages = join(import.meta.dirname, 'pages');

rmSync(pages, { recursive: true, force: true });
copyManual(pages, values.source);
writeReports(pages);
await build(import.meta.dirname, { base: values.base });
