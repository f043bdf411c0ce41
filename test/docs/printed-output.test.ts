/**
 * The commands in the manual's `console` blocks print what those blocks show.
 *
 * A block of code is saved as a file if the text before it ends with the file's name and a colon. In a `console` block, `$ ` begins
 * a command. The lines after it have to occur in its output, in that order, and `…` stands for any text.
 *
 * @module-tag long
 * @module-tag posix
 */

import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { clew, endIdleHosts } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const projects = temporaryFolder('printed-output');

const pages = globSync('docs/{start,guides,reference}/*.md', { cwd: packageRoot })
  .map((page) => ({ page, text: readFileSync(join(packageRoot, page), 'utf8') }))
  .filter(({ text }) => text.includes('```console'));

/** A project that has Clew installed, and the files of a page. */
function createProject(page: string, text: string): string {
  const project = join(projects, page);
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(packageRoot, join(project, 'node_modules/clew'));
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  for (const [, name = '', content = ''] of text.matchAll(/`([\w-]+\.\w+)`:\n\n```(?!console)\w+\n([^]*?)^```/gm))
    writeFileSync(join(project, name), content);
  return project;
}

function commandsOf(text: string): readonly { command: string; shown: readonly string[] }[] {
  const blocks = text.match(/(?<=^```console\n)[^]*?(?=^```)/gm) ?? [];
  return blocks
    .flatMap((block) => block.split(/^\$ /m).slice(1))
    .map((part) => {
      const [command = '', ...shown] = part.trim().split('\n');
      return { command, shown };
    });
}

/** Tests run in the simulator with a fixed seed, so that they need no cluster and always print the same. */
function simulatorOptions(args: readonly string[]): readonly string[] {
  if (args[0] === 'doctor') return ['--cluster', 'sim'];
  if (args[0] === 'test') return ['--cluster', 'sim', '--seed', '1'];
  return [];
}

async function outputOf(command: string, cwd: string): Promise<string> {
  const [program, ...words] = command.split(' ');
  if (program === 'node') {
    const { stdout } = await execa(process.execPath, ['--conditions=clew-source', ...words], { cwd });
    return stdout;
  }
  expect([program, words[0]]).toEqual(['npx', 'clew']);
  const args = words.slice(1);
  const { stdout, stderr } = await clew([...args, ...simulatorOptions(args)], {}, undefined, cwd);
  return `${stdout}\n${stderr}`;
}

/** A page may break and indent a long line, and may show the output of the cluster `netns`. */
const normalize = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll('netns', 'sim').trim();

afterAll(endIdleHosts);

describe.for(pages)('$page', ({ page, text }) => {
  it('shows what its commands print', { timeout: 300_000 }, async () => {
    const project = createProject(page, text);
    for (const { command, shown } of commandsOf(text)) {
      const parts = shown.flatMap((line) => line.split('…')).map(normalize);
      expect(parts.join(''), `${command} shows no output`).not.toBe('');
      const output = await outputOf(command, project);
      let rest = normalize(output);
      for (const part of parts) {
        const start = rest.indexOf(part);
        expect.soft(start, `${command} did not print "${part}" in:\n${output}`).not.toBe(-1);
        if (start === -1) break;
        rest = rest.slice(start + part.length);
      }
    }
  });
});
