import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, JsonReporter, type TestSpecification } from 'vitest/node';
import { platformTags } from './test/platform.ts';
import { hasOtherPrng } from './test/seeds.ts';
import { skipReporter } from './test/skip-reporter.ts';
import { v8Flags } from './test/v8-flags.ts';

/** `clew` is the source here, as in tsconfig.json. The others are Vite's defaults. */
const ssr = { resolve: { conditions: ['clew-source', 'module', 'node', 'development|production'] } };

/** Node loads the modules. Vite's runner compiles them all again for each command, and makes each use of an import slower. */
const byNode = { execArgv: ['--conditions=clew-source'], experimental: { viteModuleRunner: false, nodeLoader: false } };
const byVite = { execArgv: [], experimental: {} };
/** The examples run as in a user's project, and `vi.mock` needs Vite's runner. */
const needVite = ['examples/*.test.ts', 'test/checkers/spectrum/once.test.ts'];

// Commands that tests start say the same in a terminal, a pipe and a CI job.
const env = {
  NO_COLOR: '1',
  FORCE_COLOR: '0',
  GITHUB_STEP_SUMMARY: '',
  // Otherwise the verdicts of planted stalls would depend on what else runs. The tests of starvation unset it.
  CLEW_STARVATION: 'ignore',
  // Most of what a short campaign takes is to compile Clew in each of its threads.
  NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? resolve(import.meta.dirname, 'node_modules/.cache/node'),
};

const project = (name: string, include: string[], testTimeout: number, more: object = {}) => ({
  ssr,
  test: {
    name,
    include,
    testTimeout,
    hookTimeout: testTimeout,
    expect: { poll: { timeout: 20_000 } },
    pool: 'forks' as const,
    env,
    ...byNode,
    ...more,
  },
});

/** Files with long tests first: one that began last would leave all cores but one without work. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification): boolean =>
      /tags: \[[^\]]*'long'|@module-tag long/.test(readFileSync(moduleId, 'utf8'));
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project.name);
    return [...byProject.values()].flatMap((all) => {
      const { long = [], short = [] } = Object.groupBy(all, (file) => (isLong(file) ? 'long' : 'short'));
      return [...long, ...short];
    });
  }
}

const anywhere = {
  execArgv: [...byNode.execArgv, ...v8Flags],
  // Many small files: most of them take less time than a process of their own.
  isolate: false,
  setupFiles: ['test/setup.ts'],
  globalSetup: ['test/no-store.ts'],
  env: {
    ...env,
    // Tests of checkers judge this share of their random histories; the release suite judges all of them.
    CLEW_ROUNDS: process.env['CLEW_ROUNDS'] ?? '0.25',
    // Otherwise each failing run of a server would be made twice. The tests of that replay switch it on.
    CLEW_FOLLOW_VALUES: '0',
  },
};

/** The file in which .ci/run counts the tests. */
const report = process.env['CLEW_TEST_REPORT'];

const packed = { globalSetup: ['test/package/packed.ts'] };

// What they measure is measured against the clock.
const oneByOne = { fileParallelism: false, execArgv: anywhere.execArgv };

/**
 * `unit` and `unit-vite` run anywhere; the others need what their name says. The time limits are about ten times what the slowest test of
 * each takes alone: a busy machine makes no test fail.
 */
export default defineConfig({
  test: {
    // All cores: the tests are work, not waiting.
    maxWorkers: '100%',
    // Failures with their output, and the totals. `--reporter=default` lists the files and shows what passing tests print.
    reporters: [
      process.env['CI'] === undefined ? 'minimal' : 'default',
      skipReporter(report),
      ...(report === undefined ? [] : [new JsonReporter({ outputFile: report })]),
    ],
    sequence: { sequencer: LongFirst },
    tags: [
      { name: 'long', description: 'what npm test leaves to test:long: whole campaigns, processes of their own' },
      {
        name: 'exhaustive',
        description: 'costly further cases, which the gate leaves to .ci/run release',
        // They run at a low priority beside real clusters.
        timeout: 1_200_000,
      },
      { name: 'pinned', description: 'pins a run, which another PRNG changes', skip: hasOtherPrng },
      ...platformTags,
    ],
    projects: [
      project('unit', ['test/**/*.test.ts'], 120_000, {
        ...anywhere,
        exclude: ['test/{go,netns,docker,browser,package,compat,machines,slow}/**', ...needVite],
      }),
      project('unit-vite', needVite, 120_000, { ...anywhere, ...byVite }),
      project('slow', ['test/slow/**/*.test.ts'], 600_000, { fileParallelism: false, globalSetup: ['test/sample.ts'] }),
      // The first test builds Go's standard library, which the others then find.
      project('go', ['test/go/**/*.test.ts'], 600_000, oneByOne),
      project('netns', ['test/netns/**/*.test.ts'], 300_000, oneByOne),
      project('docker', ['test/docker/**/*.test.ts'], 300_000, {
        ...oneByOne,
        globalSetup: ['test/docker/requirements.ts'],
      }),
      project('machines', ['test/machines/*.test.ts'], 1_800_000, {
        ...oneByOne,
        globalSetup: ['test/machines/requirements.ts'],
      }),
      // Packs Clew and installs it elsewhere, from npm's cache or the registry.
      project('package', ['test/package/**/*.test.ts'], 1_200_000, { ...oneByOne, ...packed }),
      project('compat', ['test/compat/*.test.ts'], 1_200_000, { maxConcurrency: 2, ...packed }),
      project('browser', ['test/browser/**/*.test.ts'], 120_000, oneByOne),
    ],
  },
});
