/** Copies of the project in `programs`, whose servers fail at once. */

import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export type Language = 'c' | 'go' | 'wasm' | 'java' | 'python' | 'node';

export const testWords = (language: Language): readonly string[] => [
  ...['test', './ids.clew.mjs', '--cluster', 'sim', '--set', `language=${language}`, '--faults', 'none'],
  ...['--seed', '1', '--time-limit', '1', '--rate', '50', '--concurrency', '3', '--fail-fast', '--json'],
];

/** Makes the project in `folder`, and builds its server. */
export function makeProject(folder: string, language: Language): string {
  mkdirSync(folder, { recursive: true });
  cpSync(join(import.meta.dirname, 'programs'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{}\n');
  const run = (program: string, ...words: readonly string[]): void =>
    void execFileSync(program, words, { cwd: folder });
  if (language === 'c') run('gcc', '-w', '-pthread', '-o', 'server', 'server.c');
  if (language === 'java') {
    run('javac', 'Server.java');
    run('jar', 'cf', 'server.jar', 'Server.class');
  }
  return folder;
}

/** A copy with other times, and with files that no program needs. */
export function copyProject(from: string, to: string, variant = 1): string {
  cpSync(from, to, { recursive: true, verbatimSymlinks: true });
  for (let i = 0; i < variant; i++) writeFileSync(join(to, `notes-${i}.txt`), 'unrelated\n');
  const time = 1e9 + 1001 * variant;
  for (const name of globSync('**', { cwd: to, exclude: ['store'] })) utimesSync(join(to, name), time, time);
  return to;
}

export interface Printed {
  readonly valid: boolean | 'unknown';
  readonly hash: string;
  readonly outcome: string | null;
  readonly command: string;
}

export const parsed = ({ stdout }: { readonly stdout: string }): Printed => JSON.parse(stdout) as Printed;
