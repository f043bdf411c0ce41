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

import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { quote } from '../src/core/shell.ts';
import { markdown, median, ratio, seconds, type Table } from './lib/format.ts';
import { installedChecks } from './lib/installed-checks.ts';

const { values: asked, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    installed: { type: 'boolean', default: false },
    model: { type: 'string', default: 'cas-register' },
    peer: { type: 'string', multiple: true, default: [] },
    rounds: { type: 'string', default: '20' },
  },
});
console.log(markdown(asked.installed ? installedTable() : historiesTable()));

function installedTable(): Table {
  const folder = mkdtempSync(join(tmpdir(), 'clew-installed-'));
  try {
    return measure('1,000 operations', installedChecks(folder, positionals[0]), folder);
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
  return measure(`${files.length} histories`, commands, process.cwd());
}

interface Times {
  readonly cpuMs: number;
  readonly elapsedMs: number;
}

function measure(title: string, commands: ReadonlyMap<string, string>, cwd: string): Table {
  const took = new Map([...commands.keys()].map((name) => [name, [] as Times[]]));
  // The first round does not count: it fills caches.
  for (let round = 0; round <= Number(asked.rounds); round++) {
    for (const [name, command] of commands) {
      const times = timesOf(command, cwd);
      if (round > 0) took.get(name)?.push(times);
    }
  }
  const [first = []] = took.values();
  const cells = (all: readonly Times[], field: keyof Times): readonly string[] => {
    const ms = median(all.map((times) => times[field]));
    return [seconds(ms), ratio(ms, median(first.map((times) => times[field])))];
  };
  return {
    columns: [title, 'CPU time', 'ratio to the first row', 'fastest round', 'elapsed', 'ratio to the first row'],
    rows: [...took].map(([name, all]) => [
      name,
      ...cells(all, 'cpuMs'),
      seconds(Math.min(...all.map(({ cpuMs }) => cpuMs))),
      ...cells(all, 'elapsedMs'),
    ]),
  };
}

/** Of a command and all that it starts, as its shell tells. */
function timesOf(command: string, cwd: string): Times {
  const script = `TIMEFORMAT='times %U %S %R'; time ${command} > /dev/null 2>&1`;
  const { stderr, status } = spawnSync('bash', ['-c', script], { cwd, encoding: 'utf8' });
  if (asked.installed && status !== 0) throw new Error(`${command} did not find the history valid`);
  const [, user, system, elapsed] = /times ([\d.]+) ([\d.]+) ([\d.]+)\s*$/.exec(stderr) ?? [];
  if (user === undefined) throw new Error(`no CPU time of ${command.slice(0, 100)}: ${stderr.slice(0, 200)}`);
  return { cpuMs: (Number(user) + Number(system)) * 1000, elapsedMs: Number(elapsed) * 1000 };
}
