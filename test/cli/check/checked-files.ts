/** Writes histories into a folder, and runs `clew check --json` there. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryFolder } from '../../temporary-folder.ts';
import { clew } from '../clew.ts';

export interface Checked {
  readonly valid: boolean | 'unknown' | 'refused';
  /** The error, or else the reason, the advice and the notes. */
  readonly text: string;
  readonly findings: readonly { readonly lines: readonly number[]; readonly files?: readonly string[] }[];
}

interface Printed extends Partial<Pick<Checked, 'valid' | 'findings'>> {
  readonly error?: string;
  readonly reason?: string;
  readonly advice?: string;
  readonly notes?: readonly string[];
}

export function checkedFiles(name: string) {
  const folder = temporaryFolder(name);
  let count = 0;
  const run = (words: readonly string[]) => clew(['check', ...words], {}, undefined, folder);
  const saveAs = (path: string, content: string | Uint8Array): string => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
    return path;
  };
  return {
    folder,
    run,
    saveAs,
    /** Returns the path of a new file, relative to the folder. */
    save: (content: string | Uint8Array, extension = 'txt'): string => saveAs(`h${++count}.${extension}`, content),
    /** One result for each history. */
    async check(words: readonly string[]): Promise<readonly Checked[]> {
      const { stdout, stderr } = await run([...words, '--json']);
      const lines = stdout.split('\n').filter((line) => line.startsWith('{'));
      if (lines.length === 0) return [{ valid: 'refused', text: stderr, findings: [] }];
      return lines.map((line) => {
        const { valid = 'refused', findings = [], error, reason, advice, notes = [] } = JSON.parse(line) as Printed;
        return { valid, findings, text: [error, reason, advice, ...notes].filter(Boolean).join('\n') };
      });
    },
  };
}
