/** docs/reference/options.md is generated from the commands. After a change of an option: `npx vitest run test/docs/options -u`. */

import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { commandNames, loadCommand } from '../../src/cli/commands.ts';
import { durationNote, examplesOf, optionGroups } from '../../src/cli/help.ts';

const escaped = (text: string): string => text.replaceAll(/[<|*]/g, '\\$&');

const item = (term: string, description: string): string => `- \`${term}\`: ${escaped(description)}`;

/** The options of `base` are named, and not described again. */
function section(command: Command, base?: Command): readonly string[] {
  const name = command.name();
  const help = command.createHelp();
  const { own = [], shared = [] } = Object.groupBy(
    command.options.filter(({ hidden }) => !hidden),
    ({ description }) =>
      base?.options.some((option) => option.description === description) === true ? 'shared' : 'own',
  );
  return [
    `## ${name}`,
    `\`clew ${name} ${command.usage()}\`: ${escaped(command.description())}.`,
    ['```', ...examplesOf(name), '```'].join('\n'),
    command.registeredArguments.map((argument) => item(argument.name(), help.argumentDescription(argument))).join('\n'),
    ...[...optionGroups(name, own)].flatMap(([heading, options]) => [
      `**${heading}**`,
      options.map((option) => item(option.flags, help.optionDescription(option))).join('\n'),
    ]),
    base === undefined ? '' : `As for \`${base.name()}\`: ${shared.map(({ long = '' }) => `\`${long}\``).join(', ')}.`,
  ].filter((paragraph) => paragraph !== '');
}

it('docs/reference/options.md is current; "npx vitest run test/docs/options -u" writes it', async () => {
  const commands = await Promise.all(commandNames.map(loadCommand));
  const test = await loadCommand('test');
  const paragraphs = [
    '# Options',
    '<!-- Generated from the commands by: npx vitest run test/docs/options -u -->',
    `\`--help\` after a command prints the same. ${escaped(durationNote)}`,
    '[Commands](commands.md) explains verdicts, clusters and `clew.config.ts`.',
    ...commands.flatMap((command) => section(command, command.name() === 'test-all' ? test : undefined)),
  ];
  await expect(`${paragraphs.join('\n\n')}\n`).toMatchFileSnapshot('../../docs/reference/options.md');
});
