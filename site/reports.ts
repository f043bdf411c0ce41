/** Runs Clew for the site's example reports, and writes the page that lists them. */

import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '../src/core/errors.ts';
import { root } from './repository.ts';

interface Example {
  readonly name: string;
  readonly title: string;
  readonly description: string;
  readonly command: string;
  readonly exitCode: number;
  /** A glob pattern for the folder that has its `report.html`. */
  readonly folder: string;
}

const examples: readonly Example[] = [
  {
    name: 'failing-run',
    title: 'A stale read',
    description: 'A Raft with a planted bug returns an old value. The report shows that read, and what led to it.',
    command: 'test raft --mutant stale-read --cluster sim --seed 1 --runs 10 --fail-fast',
    exitCode: exitCodes.invalid,
    folder: 'store/latest',
  },
  {
    name: 'valid-run',
    title: 'A valid run',
    description: 'The correct Raft passes. The report shows the faults, their effects, and what was checked.',
    command: 'test raft --cluster sim --seed 1 --rate 30',
    exitCode: exitCodes.valid,
    folder: 'store/latest',
  },
  {
    name: 'campaign',
    title: 'A campaign',
    description: 'Ten runs search for the same planted bug. Each class of failure links to its shrunk run.',
    command: 'fuzz raft --mutant stale-read --seeds 1..10 --jobs 1 --shrink-budget 5',
    exitCode: exitCodes.invalid,
    folder: 'store/raft/campaign-*',
  },
];

function run({ command, exitCode, folder }: Example, destination: string): void {
  const cwd = mkdtempSync(join(tmpdir(), 'clew-site-'));
  try {
    const words = [join(root, 'src/cli/clew.mjs'), ...command.split(' ')];
    // The planted bug is no failure of the workflow that builds the site.
    const env = { ...process.env, GITHUB_STEP_SUMMARY: '' };
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
    const [made] = globSync(folder, { cwd });
    if (status !== exitCode || made === undefined)
      throw new Error(
        `clew ${command} should write ${folder} and exit with ${exitCode}, but exited with ${status}:\n${stdout}${stderr}`,
      );
    cpSync(join(cwd, made), destination, { recursive: true, dereference: true });
    // A checkout prints the path of its launcher where an installed Clew prints "npx clew".
    for (const page of globSync(join(destination, '**/*.html')))
      writeFileSync(page, readFileSync(page, 'utf8').replaceAll(/node \S+\/clew\.mjs/g, 'npx clew'));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

export function writeReports(folder: string): void {
  for (const example of examples) run(example, join(folder, 'public/reports', example.name));
  const paragraphs = [
    '# Example reports',
    'Clew wrote these reports when this site was built. [Reports](docs/guides/reports.md) says how to read them.',
    ...examples.flatMap(({ name, title, description, command }) => [
      `## ${title}`,
      `${description} [Open the report](./reports/${name}/report.html).`,
      `\`\`\`\nnpx clew ${command}\n\`\`\``,
    ]),
  ];
  writeFileSync(join(folder, 'examples.md'), `${paragraphs.join('\n\n')}\n`);
}
