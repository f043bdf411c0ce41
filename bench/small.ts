/**
 * What it takes to check many small histories in one go, in CPU time of the whole process with all its threads: with explanations,
 * without, and any peer, in turns.
 *
 * `npm run bench -- small 'logs/*.log' --model cas-register [--peer 'name=command {histories}'] [--rounds 20]`
 *
 * Or what one check of 1,000 operations takes with the installed package, beside a Node that does nothing:
 *
 * `npm run bench -- small --installed [clew-VERSION.tgz]`
 */

import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { quote } from '../src/core/shell.ts';
import { markdown, type Table } from './lib/format.ts';
import { installedChecks } from './lib/installed-checks.ts';
import { compareCommands } from './lib/compare-commands.ts';

const { values: asked, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    installed: { type: 'boolean', default: false },
    model: { type: 'string', default: 'cas-register' },
    peer: { type: 'string', multiple: true, default: [] },
    rounds: { type: 'string', default: '20' },
  },
});
const rounds = Number(asked.rounds);
console.log(markdown(asked.installed ? installedTable() : historiesTable()));

function installedTable(): Table {
  const folder = mkdtempSync(join(tmpdir(), 'clew-installed-'));
  try {
    return compareCommands('1,000 operations', installedChecks(folder, positionals[0]), {
      cwd: folder,
      rounds,
      mustPass: true,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function historiesTable(): Table {
  const files = positionals.flatMap((pattern) => globSync(pattern)).sort();
  if (files.length === 0) throw new RangeError('name the histories, such as logs/*.log');

  const launcher = fileURLToPath(new URL('../src/cli/clew.mjs', import.meta.url));
  const clew = `${quote(process.execPath)} ${quote(launcher)} check {histories} --model ${quote(asked.model)}`;
  const commands = new Map([
    ['clew, with explanations', clew],
    ['clew, verdicts only', `${clew} --no-evidence`],
    ...asked.peer.map((peer) => {
      const [, name = '', command = ''] = /^([^=]+)=(.*\{histories\}.*)$/s.exec(peer) ?? [];
      if (name === '') throw new RangeError(`expected --peer 'name=command {histories}', found '${peer}'`);
      return [name, command] as const;
    }),
  ]);

  const histories = files.map(quote).join(' ');
  for (const [name, command] of commands) commands.set(name, command.replaceAll('{histories}', histories));
  return compareCommands(`${files.length} histories`, commands, { cwd: process.cwd(), rounds, mustPass: false });
}
