/** Runs commands in turns, and compares their median times as whole processes. */

import { spawnSync } from 'node:child_process';
import { median, ratio, seconds, type Table } from './format.ts';

interface Times {
  readonly cpuMs: number;
  readonly elapsedMs: number;
}

export interface Comparison {
  readonly cwd: string;
  readonly rounds: number;
  /** Whether each command has to find its history valid. */
  readonly mustPass: boolean;
}

/** `commands` are lines of shell, by the names of their rows. */
export function compareCommands(title: string, commands: ReadonlyMap<string, string>, comparison: Comparison): Table {
  const took = new Map([...commands.keys()].map((name) => [name, [] as Times[]]));
  // The first round does not count: it fills caches.
  for (let round = 0; round <= comparison.rounds; round++) {
    for (const [name, command] of commands) {
      const times = timesOf(command, comparison);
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

/** Of a command and the processes that it waits for, as its shell tells. */
function timesOf(command: string, { cwd, mustPass }: Pick<Comparison, 'cwd' | 'mustPass'>): Times {
  const script = `TIMEFORMAT='times %U %S %R'; time ${command} > /dev/null 2>&1`;
  const { stderr, status } = spawnSync('bash', ['-c', script], { cwd, encoding: 'utf8' });
  if (mustPass && status !== 0) throw new Error(`${command} did not find the history valid`);
  const [, user, system, elapsed] = /times ([\d.]+) ([\d.]+) ([\d.]+)\s*$/.exec(stderr) ?? [];
  if (user === undefined) throw new Error(`no CPU time of ${command.slice(0, 100)}: ${stderr.slice(0, 200)}`);
  return { cpuMs: (Number(user) + Number(system)) * 1000, elapsedMs: Number(elapsed) * 1000 };
}
