/** Validates GitHub Actions workflows: Clew's own, those that `clew init` creates, and those in the docs. */

import { globSync, readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { relative, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { createVitest, parseCLI } from 'vitest/node';
import { parse } from 'yaml';
import { examples, planNight } from '../../.ci/night.ts';
import { leastNode } from '../../src/core/require-node.mjs';
import { systems } from '../../systems/index.ts';

const root = resolve(import.meta.dirname, '../..');
const folders = ['.github/workflows', 'examples/*/.github/workflows', 'examples/library', 'examples/nightly'];
const workflows = folders.flatMap((folder) => globSync(`${root}/${folder}/*.yml`)).map((path) => relative(root, path));
const read = (path: string): string => readFileSync(resolve(root, path), 'utf8');

/** The first major version of each action that runs on a Node which GitHub's machines still have. */
const leastVersions: Readonly<Record<string, number>> = {
  'actions/checkout': 5,
  'actions/setup-node': 5,
  'actions/upload-artifact': 6,
  'actions/download-artifact': 7,
  'actions/setup-go': 6,
  'actions/setup-python': 6,
  'actions/configure-pages': 6,
  'actions/upload-pages-artifact': 5,
  'actions/deploy-pages': 5,
  'actions/cache': 5,
  'actions/cache/restore': 5,
  'actions/cache/save': 5,
};

// GitHub's own parser imports JSON as only bundlers can.
registerHooks({
  load: (url, context, next) =>
    next(url, url.endsWith('.min.json') ? { ...context, importAttributes: { type: 'json' } } : context),
});
// By a variable: types are checked where only the package's own dependencies are, too.
const parser = '@actions/workflow-parser';
interface Context {
  readonly errors: { getErrors(): readonly Error[] };
}
const { convertWorkflowTemplate, NoOperationTraceWriter, parseWorkflow } = (await import(parser)) as {
  readonly NoOperationTraceWriter: new () => object;
  parseWorkflow(file: { name: string; content: string }, trace: object): { context: Context; value?: object };
  convertWorkflowTemplate(context: Context, value: object): Promise<unknown>;
};

it.each(workflows)('%s is a workflow without errors', async (path) => {
  const { context, value } = parseWorkflow({ name: path, content: read(path) }, new NoOperationTraceWriter());
  if (value !== undefined) await convertWorkflowTemplate(context, value);
  expect(context.errors.getErrors().map(String)).toEqual([]);
});

const withActions = [
  ...workflows,
  ...globSync('.github/actions/*/action.yml', { cwd: root }),
  ...globSync(`${root}/{docs/**/*.md,*.md}`, { exclude: ['**/node_modules'] }).map((path) => relative(root, path)),
];

it('all actions use supported versions, in the docs too', () => {
  const used = withActions.flatMap((file) =>
    [...read(file).matchAll(/uses: ([\w/-]+)@v(\d+)/g)].map(([, action = '', version]) => ({ file, action, version })),
  );
  expect(used.length).toBeGreaterThan(10);
  const old = used.filter(({ action, version }) => !(Number(version) >= (leastVersions[action] ?? Infinity)));
  expect(old).toEqual([]);
});

it("workflows, the agent's image and new projects name the Node that Clew requires", () => {
  const files = [...withActions, 'packaging/agent/Dockerfile', 'package.json', 'examples/project/package.json'];
  const named = files.flatMap((file) =>
    [...read(file).matchAll(/(?:node-version: '?|FROM node:|"(?:@types\/)?node": "[>=^]*)(\d+)/g)].map(
      ([, version]) => ({
        file,
        version,
      }),
    ),
  );
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter(({ version }) => Number(version) !== leastNode)).toEqual([]);
});

it('the parser reports an invalid workflow', () => {
  const content = 'on: push\njobs:\n  a:\n    runs-on: x\n    timeout: 5\n    steps: [{ run: "${{ nobody.x }}" }]\n';
  const { context } = parseWorkflow({ name: 'wrong.yml', content }, new NoOperationTraceWriter());
  expect(context.errors.getErrors().map(String)).toEqual([
    expect.stringContaining('timeout'),
    expect.stringContaining('nobody'),
  ]);
});

interface Job {
  readonly needs?: readonly string[] | string;
  readonly 'timeout-minutes'?: number;
  readonly strategy?: { readonly matrix: Readonly<Record<string, readonly unknown[] | string>> };
  readonly steps: readonly {
    readonly run?: string;
    readonly uses?: string;
    readonly if?: string;
    readonly 'timeout-minutes'?: number;
  }[];
}

it.each(workflows.filter((path) => path.startsWith('examples')))('%s uploads its runs after a timeout', (path) => {
  const { jobs } = parse(read(path)) as { readonly jobs: Readonly<Record<string, Job>> };
  const setUpAndUploadMinutes = 10;
  for (const { steps, 'timeout-minutes': jobMinutes } of Object.values(jobs)) {
    const long = steps.filter(({ run = '' }) => /npx clew|npm test/.test(run));
    const stepMinutes = long.reduce((sum, step) => sum + (step['timeout-minutes'] ?? Infinity), 0);
    expect(jobMinutes).toBeGreaterThanOrEqual(stepMinutes + setUpAndUploadMinutes);
    expect(steps.find(({ uses = '' }) => uses.includes('upload-artifact'))?.if).toBeOneOf([
      'failure() || cancelled()',
      'always()',
    ]);
  }
});

it.each(workflows.filter((path) => path.startsWith('examples')))('%s uploads only a scanned archive', (path) => {
  const { jobs } = parse(read(path)) as { readonly jobs: Readonly<Record<string, Job>> };
  for (const { steps } of Object.values(jobs)) {
    const uploads = steps.filter(({ uses = '' }) => uses.includes('upload-artifact'));
    expect(uploads).toMatchObject([{ with: { path: '${{ runner.temp }}/store.tar.gz' } }]);
    // Without the definition, the scan misses a token that a server logs without its label.
    expect(steps.map(({ run }) => run).join()).toContain(
      'archive store --output "$RUNNER_TEMP/store.tar.gz" --system ',
    );
  }
});

const jobsOf = (workflow: string) =>
  (parse(read(`.github/workflows/${workflow}.yml`)) as { readonly jobs: Readonly<Record<string, Job>> }).jobs;
const nightly = Object.values(jobsOf('nightly'));
const linesOf = async (command: string): Promise<readonly string[]> =>
  (await execa(command, { cwd: root, shell: true, preferLocal: true, lines: true })).stdout;

it('ci.yml runs every job of .ci/run', async () => {
  const names = (await linesOf('.ci/run --list')).map((line) => line.split(' ')[0]);
  expect(jobsOf('ci')['ci']?.strategy?.matrix['job']).toEqual(names);
});

it('the release suite runs every night, and a release needs both suites', () => {
  for (const workflow of ['nightly', 'release'])
    expect(jobsOf(workflow)['release-suite']?.steps.at(-1)?.uses).toBe('./.github/actions/release-suite');
  expect(read('.github/actions/release-suite/action.yml')).toMatch(/ sudo .* \.ci\/run release \$\{JOB:\+"\$JOB"\}$/m);
  expect(jobsOf('release')['release']?.needs).toEqual(['ci', 'release-suite']);
});

it('one of the two suites runs every test file', async () => {
  const { scripts } = JSON.parse(read('package.json')) as { readonly scripts: Readonly<Record<string, string>> };
  const commands = [...(await linesOf('.ci/run --list')), ...(await linesOf('.ci/run release --list'))];
  // Tags and names select no files, so many commands have the same list.
  const selections = new Set(commands.join('\n').match(/(?<=npx vitest run ).*/g));
  for (const [, name = '', args = ''] of commands.join('\n').matchAll(/npm (?:run )?(test\S*)(?: -- (.*))?/g)) {
    const options = /^vitest run (.*)/.exec(scripts[name] ?? '')?.[1];
    if (options !== undefined) selections.add(`${options} ${args}`.replaceAll(/--tags-filter=\S+|-t \S+/g, '').trim());
  }
  const vitest = await createVitest({ root, watch: false });
  onTestFinished(() => vitest.close());
  const covered = new Set<string>();
  for (const selection of selections) {
    const { filter, options } = parseCLI(`vitest run ${selection}`);
    const projects = [options.project ?? []].flat();
    for (const { project, moduleId } of await vitest.globTestSpecifications(filter))
      if (projects.includes(project.name)) covered.add(relative(root, moduleId));
  }
  // These run in projects of their own, which test/compat and project.test.ts make.
  const exclude = ['**/node_modules', 'test/compat/released/**', 'examples/service/**'];
  const files = globSync('**/*.test.{ts,js,mjs}', { cwd: root, exclude });
  expect(files.length).toBeGreaterThan(500);
  expect(files.filter((file) => !covered.has(file))).toEqual([]);
});

it('a night takes at most 10 runner hours', () => {
  const sizeOf = (values: readonly unknown[] | string): number =>
    (typeof values === 'string' ? planNight(1).systems : values).length;
  const minutesOf = (job: Job): number =>
    Object.values(job.strategy?.matrix ?? {}).reduce(
      (all, values) => all * sizeOf(values),
      job['timeout-minutes'] ?? Infinity,
    );
  expect(nightly.reduce((sum, job) => sum + minutesOf(job), 0)).toBeLessThanOrEqual(600);
});

it('each night audits the libraries of a fresh build', () => {
  expect(read('.github/workflows/nightly.yml')).toMatch(/run: npm run build\n +- run: node \.ci\/audit\.mjs\n/);
});

it('every fixed example gets its night', () => {
  expect(examples.length).toBeGreaterThan(5);
  expect(new Set(examples.map((_, i) => planNight(100 + i).example))).toEqual(new Set(examples));
});

it('every system with mutants gets its turn within two weeks', () => {
  const nights = Array.from({ length: 14 }, (_, i) => planNight(100 + i));
  const tested = nights.flatMap((night) => night.systems.map(({ name }) => name));
  expect(systems.filter(({ name, mutants }) => mutants.length > 0 && !tested.includes(name))).toEqual([]);
});

it('no job of ci.yml may fail without consequence', () => {
  expect(read('.github/workflows/ci.yml')).not.toContain('continue-on-error');
});
