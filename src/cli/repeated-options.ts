/** What an option means that one command line has twice. Commander would keep the last value, and drop the others. */

import type { Command, Option } from 'commander';
import { UsageError } from '../core/errors.ts';
import { quote } from '../core/shell-words.ts';
import { stderr } from './terminal.ts';

/** Lists with commas, whose uses are joined. */
const lists = ['faults', 'mix', 'hosts', 'requireChecks', 'nemesis', 'consistencyModels'];

/** Their parsers add each value to the earlier ones. */
const collected = ['set', 'rename', 'ignore', 'include', 'accept'];
const collectedByTestAll = ['workload', 'faults'];

/** No verdict depends on these, so a script's caller may append another value. */
const replaceable = ['store', 'jobs', 'port', 'show', 'lease', 'out', 'output', 'report', 'failing', 'export', 'write'];

/** Joins repeated lists, and refuses any other option that gets two values. Call it after all options have been added. */
export function handleRepeatedOptions(command: Command): void {
  // `--variations 5` and `--no-variations` share one value.
  const earlier = new Map<string, string>();
  for (const option of command.options) {
    const name = option.attributeName();
    const isAxis = command.name() === 'test-all' && collectedByTestAll.includes(name);
    if (option.variadic || collected.includes(name) || isAxis) continue;
    if (lists.includes(name)) {
      joinUses(command, option);
      continue;
    }
    command.on(`option:${option.name()}`, (text?: string | null) => {
      // A queue's address may have a password, which its parsed form hides.
      const value = name === 'queue' ? String(command.getOptionValue(name)) : text;
      const use = [option.long, ...(typeof value === 'string' ? [quote(value)] : [])].join(' ');
      const before = earlier.get(name) ?? use;
      earlier.set(name, use);
      if (before === use) return;
      if (!replaceable.includes(name)) throw new UsageError(`${before} and ${use} can't be combined: drop one of them`);
      stderr.write(`warning: ${use} replaces ${before}\n`);
    });
  }
}

function joinUses(command: Command, option: Option): void {
  const texts = new Set<string>();
  command.on(`option:${option.name()}`, (text: string) => {
    const joined = [...texts.add(text)].join(',');
    command.setOptionValueWithSource(
      option.attributeName(),
      option.parseArg?.<unknown>(joined, undefined) ?? joined,
      'cli',
    );
  });
}
