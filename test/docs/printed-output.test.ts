/**
 * The commands in the manual's `console` blocks print what those blocks show.
 *
 * A page's blocks are taken in order. If the text before a block ends with a file's name and a colon, the block is saved as that file,
 * or applied to it if it is a `diff`. In a `console` block, `$ ` begins a command. The lines after it have to occur in its output, in that
 * order. `…` stands for any text, also in a path.
 *
 * @module-tag long
 * @module-tag posix
 */

import { copyFileSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { main } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const projects = temporaryFolder('printed-output');

const pages = globSync('docs/{start,guides,reference}/*.md', { cwd: packageRoot })
  .map((page) => ({ page, text: readFileSync(join(packageRoot, page), 'utf8') }))
  .filter(({ text }) => text.includes('```console'));

/** A project that has Clew installed, and its examples where a checkout has them. */
function createProject(page: string): string {
  const project = join(projects, page);
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(packageRoot, join(project, 'node_modules/clew'));
  for (const path of ['examples', 'node_modules/express', 'node_modules/fast-check'])
    symlinkSync(join(packageRoot, path), join(project, path));
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  return project;
}

/** Also finds the blocks within the items of a list, which are indented. */
function blocksOf(text: string): readonly { file: string | undefined; language: string; content: string }[] {
  const blocks = text.matchAll(/(?:`([\w-]+\.\w+)`:\n\n)?^( *)```(\w*)\n([^]*?)^\2```/gm);
  return [...blocks].map(([, file, indent = '', language = '', content = '']) => ({
    file,
    language,
    content: content.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  }));
}

function applyDiff(path: string, diff: string): void {
  const side = (omitted: string): string =>
    diff
      .split('\n')
      .filter((line) => !line.startsWith(omitted))
      .map((line) => line.slice(1))
      .join('\n');
  const before = readFileSync(path, 'utf8');
  expect(before).toContain(side('+'));
  writeFileSync(path, before.replace(side('+'), side('-')));
}

const commandsOf = (block: string): readonly { command: string; shown: readonly string[] }[] =>
  block
    .split(/^\$ /m)
    .slice(1)
    .map((part) => {
      const [command = '', ...shown] = part.trim().split('\n');
      return { command, shown };
    });

/** Tests run in the simulator with a fixed seed, so that they need no cluster and always print the same. */
function simulatorOptions(args: readonly string[]): readonly string[] {
  if (args[0] === 'doctor') return ['--cluster', 'sim'];
  if (args[0] === 'test') return ['--cluster', 'sim', '--seed', '1'];
  return [];
}

async function outputOf(command: string, cwd: string): Promise<string> {
  const [program, ...words] = command
    .split(' ')
    .flatMap((word) => (word.includes('…') ? globSync(word.replaceAll('…', '*'), { cwd }) : word));
  if (program === 'cp') {
    const [from = '', to = ''] = words;
    copyFileSync(join(cwd, from), join(cwd, to));
    return '';
  }
  if (program === 'node') {
    const { stdout } = await execa(process.execPath, ['--conditions=clew-source', ...words], { cwd });
    return stdout;
  }
  expect([program, words[0]]).toEqual(['npx', 'clew']);
  const args = words.slice(1);
  // A new process loads a file that the page has edited. One pipe keeps both streams in the order that a terminal shows.
  const line = [process.execPath, main, ...args, ...simulatorOptions(args)];
  const { stdout } = await execa('sh', ['-c', 'exec "$@" 2>&1', 'sh', ...line], {
    cwd,
    reject: false,
    stdin: 'ignore',
  });
  return stdout;
}

/** A page may break and indent a long line, and may show the output of the cluster `netns`. */
const normalize = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll('netns', 'sim').trim();

async function expectOutput(command: string, shown: readonly string[], project: string): Promise<void> {
  const parts = shown.flatMap((line) => line.split('…')).map(normalize);
  const output = await outputOf(command, project);
  expect(parts.join('') === '', `${command} shows no output`).toBe(output === '');
  let rest = normalize(output);
  for (const part of parts) {
    const start = rest.indexOf(part);
    expect.soft(start, `${command} did not print "${part}" in:\n${output}`).not.toBe(-1);
    if (start === -1) return;
    rest = rest.slice(start + part.length);
  }
}

describe.for(pages)('$page', ({ page, text }) => {
  it('shows what its commands print', { timeout: 300_000 }, async () => {
    const project = createProject(page);
    for (const { file, language, content } of blocksOf(text)) {
      if (language === 'console')
        for (const { command, shown } of commandsOf(content)) await expectOutput(command, shown, project);
      else if (file === undefined) continue;
      else if (language === 'diff') applyDiff(join(project, file), content);
      else writeFileSync(join(project, file), content);
    }
  });
});
