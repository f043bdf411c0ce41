/** `clew init --ci <definition>`: makes the nightly workflow of a definition from those in examples/nightly. */

import { existsSync, realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';
import { number } from '../../reports/format/values.ts';
import { definitionsOf } from '../definitions/roles.ts';
import { UsageError } from '../core/errors.ts';
import { fieldsOf } from '../core/json.ts';
import { packageRoot } from '../core/package.ts';
import { managerOf } from '../core/package-managers.ts';
import { quote } from '../core/shell.ts';
import { manifestIn } from '../core/workspaces.ts';
import { loadAnySystem } from '../runner/resolve/extensions.ts';
import { isModulePath } from '../runner/resolve/module-path.ts';
import { whyNotSimulated } from '../sim/programs/index.ts';
import { fileName } from '../store/layout.ts';
import { adaptJob, pathFrom, surroundingsOf, upFrom, type Surroundings } from './workflow.ts';

export interface NightlyOptions {
  readonly definition: string;
  /** A shell command that builds the programs. */
  readonly build: string | undefined;
  readonly isReal: boolean;
  /** Gives the specifier of Clew for a project without a package.json, and may put a tarball into that folder. */
  readonly dependency: (folder: string) => Promise<string>;
}

/** An estimate for the checkout, the install and the upload of one job. */
const setUpMinutes = 3;
const perMonth = (minutesEachNight: number): string => number(30 * minutesEachNight);

const searchMinutes = 2 * 10 + 3 * setUpMinutes;
/** The default budgets for probing, for shrinking two classes, and for the checks of a night. */
const failureMinutes = 5 + 2 * 5 + 10;
const campaignCost = [
  'Each night it searches for 10 minutes on each of two machines. To search for longer, raise --budget in the workflow.',
  `That takes about ${perMonth(searchMinutes)} runner minutes a month, or ${perMonth(searchMinutes + failureMinutes)} if every night has two failures to shrink and check.`,
];
const seriesCost = [
  'Each night it runs 20 tests on a real cluster.',
  `That takes about ${perMonth(20 * 2 + setUpMinutes)} runner minutes a month, if a test takes two minutes.`,
];

/** The workflow's commands run in `directory`. Throws a UsageError if the definition does not load, or has a workflow already. */
export async function nightlyWorkflow(directory: string, { definition, build, isReal, dependency }: NightlyOptions) {
  const { system, module } = await loadAnySystem(definition);
  const servers = system.systemKind === 'servers' ? system : null;
  const hasOnlyImages =
    servers !== null && servers.compose === undefined && definitionsOf(servers).some(({ run }) => run === undefined);
  const isSeries = isReal || hasOnlyImages;
  const { around, manifest } = await locate(directory);
  const { root, project } = around;
  const name = fileName(system.name);
  const path = join(root, '.github/workflows', `clew-nightly-${name}${isSeries ? '-real' : ''}.yml`);
  if (existsSync(path)) throw new UsageError(`${relative('.', path)} exists already: edit it, or remove it first`);
  const file = isModulePath(definition) ? realpathSync(module) : null;
  if (file !== null && pathFrom(root, file).startsWith('../'))
    throw new UsageError(`${definition} is outside ${root}, so a workflow there would not have it`);
  const reference = quote(file === null ? definition : `./${pathFrom(project, file)}`);
  const goModule = servers === null ? undefined : nearest('go.mod', dirname(file ?? path), root);
  const clew = manifest === undefined ? await dependency(project) : null;

  const template = await readFile(
    join(packageRoot, 'examples/nightly', isSeries ? 'series.yml' : 'campaign.yml'),
    'utf8',
  );
  const workflow = parseDocument(template.replaceAll('my-system', name));
  const setUp = [
    ...(goModule === undefined
      ? []
      : [{ uses: 'actions/setup-go@v6', with: { 'go-version-file': pathFrom(root, join(goModule, 'go.mod')) } }]),
    ...(build === undefined ? [] : [{ name: 'Build', run: build }]),
  ];
  for (const { value } of (workflow.get('jobs') as YAMLMap).items) {
    const job = value as YAMLMap;
    adaptJob(workflow, job, around);
    const steps = job.get('steps') as YAMLSeq<YAMLMap>;
    steps.items = steps.items.flatMap((step) => {
      const { name: title, run, uses = '' } = step.toJSON() as Partial<Record<'name' | 'run' | 'uses', string>>;
      // Packs hold no images.
      if (title === 'Pack' && system.compose !== undefined) return [];
      const bisect = title === 'Merge' && build !== undefined ? ` --bisect-build ${quote(build)}` : '';
      if (run !== undefined) step.set('run', run.replace('./system.ts', () => reference) + bisect);
      if (clew !== null && run === around.manager.install) step.set('run', `npm install --no-save clew@${clew}`);
      if (clew !== null && uses.startsWith('actions/setup-node'))
        for (const key of ['cache', 'cache-dependency-path']) step.deleteIn(['with', key]);
      return uses.startsWith('actions/cache/restore')
        ? [...setUp.map((one) => workflow.createNode(one)), step]
        : [step];
    });
  }

  const why = servers === null || isSeries ? null : whyNotSimulated(servers, module);
  const notes = [
    ...(isSeries ? seriesCost : campaignCost),
    'A private repository on the free plan of GitHub has 2,000 minutes a month. Each job also takes the time of your build.',
    ...(why === null
      ? []
      : [`This machine can't simulate ${system.name}: ${why}. If the runner can't either, use --real.`]),
    ...(servers !== null && build === undefined
      ? ['If your programs need to be built or installed first, write it again with --build <command>.']
      : []),
    ...(clew?.startsWith('file:') === true
      ? [`It installs ${clew.slice('file:'.length)}, a copy of this Clew: commit that, too.`]
      : []),
    ...(manifest === undefined || [manifest, around.installed].some(hasClew)
      ? []
      : ['Add Clew to the dependencies in package.json, since the workflow installs only those.']),
    'Commit it to the default branch, where GitHub runs scheduled workflows.',
  ];
  return { path, text: workflow.toString({ lineWidth: 0, flowCollectionPadding: false }), notes };
}

/** The nearest folder with this file, up to `root`. */
const nearest = (file: string, from: string, root: string): string | undefined =>
  upFrom(from).find((folder) => !relative(root, folder).startsWith('..') && existsSync(join(folder, file)));

/** Unlike a new project, an existing one has its own package manager, and perhaps no package.json. */
async function locate(directory: string): Promise<{ readonly around: Surroundings; readonly manifest?: string }> {
  if (!existsSync(directory)) throw new UsageError(`there is no folder ${directory}`);
  const around = await surroundingsOf(directory);
  const manifest = nearest('package.json', around.project, around.root);
  if (manifest === undefined) return { around };
  const { installed } = await surroundingsOf(manifest);
  return { around: { ...around, installed, manager: managerOf(installed) }, manifest };
}

const hasClew = (folder: string): boolean =>
  ['dependencies', 'devDependencies'].some((field) => 'clew' in fieldsOf(manifestIn(folder)[field]));
