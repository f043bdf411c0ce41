/**
 * What it takes to check many small histories in one go, in CPU time of the whole process with all its threads: with explanations,
 * without, and any peer, in turns.
 *
 * `npm run bench -- small 'logs/*.log' --model cas-register [--peer 'name=command {histories}'] [--rounds 20]`
 */

import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { quote } from '../src/core/shell.ts';
import { markdown, median, ratio, seconds, type Table } from './lib/format.ts';

const { values: asked, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    model: { type: 'string', default: 'cas-register' },
    peer: { type: 'string', multiple: true, default: [] },
    rounds: { type: 'string', default: '20' },
  },
});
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
const took = new Map([...commands.keys()].map((name) => [name, [] as number[]]));
// The first round does not count: it fills caches.
for (let round = 0; round <= Number(asked.rounds); round++) {
  for (const [name, command] of commands) {
    const ms = cpuMs(command.replaceAll('{histories}', histories));
    if (round > 0) took.get(name)?.push(ms);
  }
}

/** Of a command and all that it starts, as its shell tells. */
function cpuMs(command: string): number {
  const { stderr } = spawnSync('bash', ['-c', `TIMEFORMAT='cpu %U %S'; time ${command} > /dev/null 2>&1`], {
    encoding: 'utf8',
  });
  const [, user, system] = /cpu ([\d.]+) ([\d.]+)\s*$/.exec(stderr) ?? [];
  if (user === undefined) throw new Error(`no CPU time of ${command.slice(0, 100)}: ${stderr.slice(0, 200)}`);
  return (Number(user) + Number(system)) * 1000;
}

const ours = median(took.get('clew, with explanations') ?? []);
const table: Table = {
  columns: [`${files.length} histories`, 'CPU time', 'fastest round', 'ratio to the first row'],
  rows: [...took].map(([name, all]) => [
    name,
    seconds(median(all)),
    seconds(Math.min(...all)),
    ratio(median(all), ours),
  ]),
};
console.log(markdown(table));
