/** Runs the rows of data.tsv and flags.tsv. The head of flags.tsv explains the columns. */

import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { parseConditions, readTable, released, runClew, runClewInHost, type Conditions } from './project.ts';
import { breakingChanges, shapesOfOutput, type Shapes } from './shapes.ts';

export interface CommandLine extends Conditions {
  readonly line: string;
  /** With `stop`, the command gets Ctrl-C once it has printed `text`. */
  readonly exitCodes: readonly string[];
  readonly text: string;
}

export const readCommandLines = (table: string): readonly CommandLine[] =>
  readTable(table).map(([when = '', exitCodes = '', text = '', line = '']) => ({
    ...parseConditions(when),
    line,
    exitCodes: exitCodes.split(','),
    text,
  }));

const shapesFile = join(released, 'shapes.json');
const shapes = JSON.parse(readFileSync(shapesFile, 'utf8')) as Record<string, Shapes>;
let started = 0;
/** Many lines look for a flag in the help of the same command. */
const helps = new Map<string, ReturnType<typeof runClewInHost | typeof runAlone>>();

/** Lines marked quick test each command in a process of its own. Most others can share one, which saves starting it. */
const sharesProcess = ({ line, isQuick, needs, exitCodes }: CommandLine): boolean =>
  !isQuick &&
  /^(check|explain|explore|fuzz|list|maelstrom|replay|report|test) /.test(line) &&
  !/ < |--queue|--help|--hosts/.test(line) &&
  !needs.includes('ip') &&
  !exitCodes.includes('stop');

function runAlone(
  project: string,
  { needs, exitCodes, text }: CommandLine,
  args: readonly string[],
  inputFile?: string,
) {
  const command = runClew(project, args, {
    ...(inputFile === undefined ? {} : { inputFile }),
    // The first one builds Go's standard library.
    ...(needs.includes('go') ? { timeout: 600_000 } : {}),
  });
  if (exitCodes.includes('stop')) {
    let output = '';
    command.all.on('data', (chunk: Buffer) => {
      if (output.includes(text)) return;
      output += chunk.toString();
      if (output.includes(text)) command.kill('SIGINT');
    });
  }
  return command;
}

/** Creates a folder in the project, and returns its relative path. */
export function freshFolder(project: string): string {
  const fresh = `made/${++started}`;
  mkdirSync(join(project, fresh), { recursive: true });
  return fresh;
}

function prepare(project: string, { line }: CommandLine, queue = '') {
  const fresh = freshFolder(project);
  const copy = (_: string, file: string): string => {
    const path = join(fresh, basename(file));
    copyFileSync(join(project, file), join(project, path));
    return path;
  };
  const filled = line
    .replaceAll('{new}', fresh)
    .replaceAll('{queue}', queue)
    .replaceAll(/\{copy:(.+?)\}/g, copy);
  const [words = '', inputFile] = filled.split(' < ');
  return { fresh, inputFile, args: words.split(' ') };
}

/** A new campaign, which is not marked quick. A night on a copy of a stored file shows nothing before its end. */
export const isLongCampaign = ({ line, isQuick }: CommandLine): boolean =>
  !isQuick && /^fuzz (?!--resume|--merge|--help|.*\{copy:)/.test(line);

/** The command takes its flags and loads its system. Ctrl-C then stops it. */
export async function expectToStart(project: string, row: CommandLine): Promise<void> {
  const { exitCode, all } = await runClewInHost(project, prepare(project, row).args, true);
  expect(all).toContain('interrupted by SIGINT');
  expect(all).not.toMatch(/^clew: (?!interrupted)/m);
  expect(exitCode, all).toBe(255);
}

export async function expectToWork(project: string, row: CommandLine, queue = ''): Promise<void> {
  const { line, exitCodes, text } = row;
  const { fresh, inputFile, args } = prepare(project, row, queue);
  const run = () => (sharesProcess(row) ? runClewInHost(project, args) : runAlone(project, row, args, inputFile));
  const { exitCode, timedOut, all, stdout } = await (line.endsWith(' --help')
    ? helps.getOrInsertComputed(line, run)
    : run());
  expect(exitCodes, all).toContain(timedOut ? 'a timeout' : String(exitCode));
  expect(all).toContain(text);
  // A refused command writes nothing.
  if (exitCode === 254) return;
  const unwritten = args.filter((word) => word.startsWith(`${fresh}/`) && !existsSync(join(project, word)));
  expect(unwritten).toEqual([]);
  if (!line.includes('--json')) return;

  const now = shapesOfOutput(stdout, join(project, fresh, 'store'));
  if (process.env['CLEW_RECORD_SHAPES'] === '1') {
    shapes[line] ??= now;
    writeFileSync(shapesFile, `${JSON.stringify(shapes, null, 1)}\n`);
  }
  expect(breakingChanges(shapes[line] ?? {}, now)).toEqual([]);
}
