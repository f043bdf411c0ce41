/** `clew archive <store>`: writes a store into one file with its secrets masked, for a CI job to upload. */

import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { Command } from 'commander';
import { count } from '../../reports/format/values.ts';
import { escape } from '../../reports/html/html.ts';
import { UsageError } from '../core/errors.ts';
import { clewCommand, quote } from '../core/shell.ts';
import { interruptible } from './interrupt.ts';
import { joinLines, say, stdout } from './terminal.ts';

interface Flags {
  readonly output?: string;
  readonly system?: string;
  readonly nights?: string;
  readonly artifact?: string;
}

export function archiveCommand(): Command {
  return new Command('archive')
    .argument('<store>', 'the folder to archive: a store, a campaign or a run')
    .option('--output <file>', 'where to write the archive (default: store.tar.gz)')
    .option(
      '--system <path>',
      'also mask the secrets of this definition in runs that have no secret-places.json, such as killed ones',
    )
    .option('--nights <file>', 'add this nights file to the archived folder, as nights.json')
    .option('--artifact <name>', 'on GitHub Actions: say in the job summary how to fetch the artifact with this name')
    .action(archive);
}

const summaryNotesMax = 20;

const limits =
  "note: Clew knows the secrets in each run's definition, environment and .env files. It finds others only by patterns, which can miss some, such as one without a label (docs/guides/ci.md#secrets).";

async function archive(store: string, { output = 'store.tar.gz', artifact, ...flags }: Flags): Promise<void> {
  if (!/\.(?:tar\.gz|tgz)$/.test(output)) throw new UsageError('--output needs a name that ends with .tar.gz');
  const found = statSync(store, { throwIfNoEntry: false });
  if (found?.isDirectory() === false) throw new UsageError(`${store} is not a folder`);
  // A job that has failed before its first run still has its nights file to keep.
  if (found === undefined) say(`warning: there is no folder ${store}`);
  const { writeArchive } = await import('../runner/pack/archive.ts');
  const { files, masked, leftOut, unmasked } = await interruptible(
    (signal) => writeArchive({ ...flags, store, output, signal }),
    say,
  );
  const notes = [
    ...unmasked.map(
      (name) => `did not mask the secret in ${name}: it is too short, or an ordinary word, number or path`,
    ),
    ...leftOut.map(({ name, why }) => `left out ${name}: ${why}`),
    ...masked.map((name) => `masked a secret in ${name}`),
  ];
  stdout.write(`${joinLines([...notes, limits, `wrote ${output} with ${count(files, 'file')}`])}\n`);
  if (artifact === undefined) return;

  const [{ addToStepSummary }, { plainMarkdown }] = await Promise.all([
    import('./run-output.ts'),
    import('../../reports/text/github.ts'),
  ]);
  const commands = [
    `gh run download ${quote(process.env['GITHUB_RUN_ID'] ?? 'RUN')} --name ${quote(artifact)}`,
    `tar -xzf ${quote(basename(output))}`,
    `${clewCommand()} ui`,
  ];
  const more = notes.length - summaryNotesMax;
  await addToStepSummary(() =>
    [
      '\n### Reports and schedules\n',
      'To fetch and open the files that this summary names, run these commands in the folder of your project:\n',
      `<pre>${commands.map(escape).join('\n')}</pre>\n`,
      ...notes.slice(0, summaryNotesMax).map((note) => `- ${plainMarkdown(note)}`),
      ...(more > 0 ? [`- ${count(more, 'more file')} in the log of this job`] : []),
      `- ${plainMarkdown(limits)}`,
    ].join('\n'),
  );
}
