import { existsSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  findingsOf,
  jsonLines,
  runCampaign,
  runSharedCampaign,
  seedFlags,
  type Outcome,
} from '../../bench/known-bugs/campaign.ts';
import {
  filesOf,
  foldersOf,
  haveSameCampaign,
  readCases,
  selectCases,
  whySkipped,
  type Case,
} from '../../bench/known-bugs/cases.ts';
import { searchByFaults } from '../../bench/known-bugs/minimal-faults.ts';
import { answers, stored, verdictOf, type Result } from '../../bench/known-bugs/results.ts';
import { resultTable, sectionOf, withTable } from '../../bench/known-bugs/tables.ts';
import { earlierTotals, judgeSection } from '../../bench/known-bugs/totals.ts';
import { failureList } from '../../bench/known-bugs/traced.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { seedsOf } from '../../src/store/campaign.ts';
import { placeInOpening } from '../../src/store/opening.ts';

const caseFile = {
  project: 'queue',
  source: 'https://example.com/issues/1',
  symptom: 'a job | is lost',
  bad: { queue: '1.0.0' },
  fixed: { queue: '1.0.1' },
  signatures: [{ class: '^crashes', reason: 'ECONNRESET' }],
};
const caseCalled = (name: string, more: Partial<Case> = {}): Case => ({
  ...caseFile,
  name,
  group: 'node',
  registry: 'npm',
  directory: '',
  ...more,
});
const theBug = { failure: 'crashes: Error', reason: 'n1 crashed: read ECONNRESET' };
const otherCrash = { failure: 'crashes: Error', reason: 'n1 crashed: disk full' };
const passed: Outcome = { runs: 5, undecided: null, bug: null, others: [], budgetSeconds: 120, cpuSeconds: 120 };
const failed: Outcome = { ...passed, bug: { ...theBug, seed: 5 }, cpuSeconds: 9 };
const result = (name: string, more: Partial<Result>): Result => ({
  name,
  date: '2026-01-01',
  release: '1.0.0',
  commit: 'abc',
  processor: 'Z80',
  ...more,
});

function folderWith(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), 'clew-known-bugs-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(root, name, '..'), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

describe('the cases of known bugs', () => {
  it('are all valid, have a name of their own and a definition', () => {
    const cases = readCases(resolve(import.meta.dirname, '../../bench/known-bugs'));
    expect(cases.length).toBeGreaterThan(20);
    expect(new Set(cases.map(({ name }) => name)).size).toBe(cases.length);
    for (const one of cases) {
      const definitions = foldersOf(one).flatMap((cwd) => globSync('system.clew.*', { cwd }));
      expect([...new Set(definitions)], one.name).toHaveLength(1);
      expect(filesOf(one).filter(({ source }) => !existsSync(source))).toEqual([]);
      expect(one.fixed, one.name).not.toEqual(one.bad);
      const patterns = one.signatures.flatMap((signature) => [signature.class, signature.reason]);
      expect(() => patterns.map((pattern) => new RegExp(pattern)), one.name).not.toThrow();
    }
  });

  it('that are set aside run only on request, have their own table, and share no bad version with the others', () => {
    const cases = selectCases(readCases(resolve(import.meta.dirname, '../../bench/known-bugs')), ['replicated']);
    const setAside = cases.filter(({ isSetAside }) => isSetAside);
    const open = cases.filter((one) => whySkipped(one, false) === null);
    // They measure default campaigns.
    expect(3 * setAside.length).toBeGreaterThanOrEqual(cases.filter(({ faults }) => faults === undefined).length);
    for (const one of setAside) {
      expect(whySkipped(one, true)).toBe(one.unavailable ?? null);
      expect(open.map(({ bad }) => bad)).not.toContainEqual(one.bad);
      expect(open.map(sectionOf)).not.toContain(sectionOf(one));
    }
  });

  it('share a campaign only if they have the same project and faults', () => {
    const cases = readCases(resolve(import.meta.dirname, '../../bench/known-bugs'));
    const share = (...names: string[]) => haveSameCampaign(...(selectCases(cases, names) as [Case, Case]));
    expect(share('hashicorp-raft-695', 'hashicorp-raft-697')).toBe(true);
    expect(share('etcd-17780', 'etcd-19179')).toBe(false);
    expect(share('etcd-14685', 'etcd-14571')).toBe(false);
  });

  it('must pin exact versions', () => {
    const root = folderWith({ 'node/a/case.json': JSON.stringify({ ...caseFile, bad: { queue: '^1.0.0' } }) });
    expect(() => readCases(root)).toThrow(/case\.json\/bad\/queue must match/);
  });

  it('are selected by name or group, and a wrong name is an error', () => {
    const cases = [caseCalled('a'), caseCalled('b'), caseCalled('c', { group: 'go' })];
    expect(selectCases(cases, ['go', 'a']).map(({ name }) => name)).toEqual(['a', 'c']);
    expect(selectCases(cases, [])).toEqual(cases);
    expect(() => selectCases(cases, ['d'])).toThrow('no case is called d');
  });
});

it('a current release runs only when named', () => {
  const release = { project: 'store', source: 'https://example.com', bad: { store: 'v1.2.3' }, fixed: null };
  const cases = readCases(folderWith({ 'current/a/case.json': JSON.stringify(release) }));
  expect(selectCases(cases, ['current'])).toHaveLength(1);
  expect(selectCases(cases, [])).toEqual([]);
});

describe('a case of raft-libraries', () => {
  const unsigned = JSON.stringify({ ...caseFile, signatures: undefined });

  it('is the only kind without signatures, and runs only when named', () => {
    expect(() => readCases(folderWith({ 'node/a/case.json': unsigned }))).toThrow('must have signatures');
    const cases = readCases(folderWith({ 'raft-libraries/a/case.json': unsigned }));
    expect([[], ['a'], ['raft-libraries']].map((names) => selectCases(cases, names).length)).toEqual([0, 1, 1]);
  });

  it('lists the failures within its budget, with their stored runs', () => {
    const lines = [[theBug], [], [otherCrash], [theBug]].map(
      (failures, i) => `${JSON.stringify({ seed: i + 1, failures })}\n`,
    );
    const store = folderWith({ 'a/campaign-1/results.jsonl': lines.join(''), 'seed-1/results.json': '' });
    expect(failureList(result('a', { bad: { ...passed, runs: 3 } }), store).split('\n')).toEqual([
      'At abc: 120 s, 3 runs, 2 failed, 0 without a verdict.',
      `- Seed 1: ${join(store, 'seed-1')}`,
      '  - crashes: Error: n1 crashed: read ECONNRESET',
      '- Seed 3: --keep 3 stores it',
      '  - crashes: Error: n1 crashed: disk full',
    ]);
  });
});

describe('a campaign on a known bug', () => {
  it('shows the bug only by a failure whose class and reason both match, and lists the others', () => {
    const otherClass = { failure: 'progress: no-progress', reason: 'ECONNRESET' };
    const runs = [[otherCrash], [otherClass], [otherCrash, theBug]];
    const findings = findingsOf(
      caseFile,
      runs.map((failures, index) => ({ seed: index + 1, failures, unknown: null })),
    );
    expect(findings.bug).toEqual({ ...theBug, seed: 3 });
    expect(findings.others).toEqual([
      { ...otherCrash, seed: 1, runs: 2 },
      { ...otherClass, seed: 2, runs: 1 },
    ]);
  });

  it('continues an earlier one with the run that the seed had there', async () => {
    const [, seeds = '', , shard = ''] = seedFlags({ firstSeed: 104, openingSeed: 101 });
    const { requested } = await resolveFuzz({ system: 'raft', seeds, shard });
    expect(seedsOf(requested, new Set()).next().value).toBe(104);
    expect(placeInOpening(requested, 104)).toBe(3);
  });

  it('is read without the line that is being written', () => {
    expect(jsonLines(join(folderWith({ lines: '{"seed":1}\n{"se' }), 'lines'))).toEqual([{ seed: 1 }]);
  });

  /** Runs `program` in the place of Clew. */
  function campaignOf(program: string, budgetSeconds: number, budgetRuns?: number): Promise<Outcome> {
    const root = folderWith({ 'src/cli/clew.mjs': program, 'system.clew.mjs': '' });
    const options = { checkout: root, project: root, store: join(root, 'store'), budgetSeconds, firstSeed: 1 };
    return runCampaign(caseCalled('a'), { ...options, budgetRuns }, new AbortController().signal);
  }

  describe.runIf(process.platform === 'linux')('stops', () => {
    it('when it has reported the bug', async () => {
      const line = `${JSON.stringify({ seed: 1, failures: [theBug], unknown: null })}\n`;
      const program = `import fs from 'node:fs';
        fs.mkdirSync('store/queue/campaign-1', { recursive: true });
        fs.writeFileSync('store/queue/campaign-1/results.jsonl', ${JSON.stringify(line)});
        setInterval(() => {}, 1000);`;
      expect(await campaignOf(program, 1000)).toMatchObject({ runs: 1, bug: theBug });
    });

    it('after its number of runs, for which it asks Clew', async () => {
      const program = `import fs from 'node:fs';
        const last = Number(process.argv[process.argv.indexOf('--seeds') + 1].split('..')[1]);
        fs.mkdirSync('store/queue/campaign-1', { recursive: true });
        for (let seed = 1; seed <= last; seed++)
          fs.appendFileSync('store/queue/campaign-1/results.jsonl', JSON.stringify({ seed, failures: [], unknown: null }) + '\\n');
        setInterval(() => {}, 1000);`;
      expect(await campaignOf(program, 1000, 3)).toMatchObject({ runs: 3, budgetRuns: 3, bug: null });
    });

    it('only when each case that shares it has its bug, and counts the runs for each', async () => {
      const lines = [theBug, otherCrash].map(
        (one, i) => `${JSON.stringify({ seed: i + 1, failures: [one], unknown: null })}\n`,
      );
      const program = `import fs from 'node:fs';
        fs.mkdirSync('store/queue/campaign-1', { recursive: true });
        for (const line of ${JSON.stringify(lines)}) {
          fs.appendFileSync('store/queue/campaign-1/results.jsonl', line);
          await new Promise((done) => setTimeout(done, 1500));
        }
        setInterval(() => {}, 1000);`;
      const root = folderWith({ 'src/cli/clew.mjs': program, 'system.clew.mjs': '' });
      const options = { checkout: root, project: root, store: join(root, 'store'), budgetSeconds: 1000, firstSeed: 1 };
      const cases = [caseCalled('a'), caseCalled('b', { signatures: [{ class: '.', reason: 'disk full' }] })];
      const outcomes = await runSharedCampaign(cases, options, new AbortController().signal);
      expect([...outcomes.values()].map(({ runs, bug }) => [runs, bug?.seed])).toEqual([
        [1, 1],
        [2, 2],
      ]);
    });

    it('when it has used its CPU time', { tags: ['long'] }, async () => {
      const { cpuSeconds, error } = await campaignOf('for (;;);', 0.2);
      expect(cpuSeconds).toBeGreaterThanOrEqual(0.2);
      expect(error).toBeUndefined();
    });

    it('with the error of a Clew that could not start it', async () => {
      expect(await campaignOf('console.error("no such system")', 1000)).toMatchObject({ error: 'no such system' });
    });
  });
});

it.for([
  [{}, { budgetSeconds: 120 }, true],
  [{}, { budgetSeconds: 121 }, false],
  [{}, { budgetSeconds: 9000, budgetRuns: 5 }, true],
  [{}, { budgetSeconds: 9000, budgetRuns: 6 }, false],
  [{ bug: { seed: 5 } }, { budgetSeconds: 9000, budgetRuns: 5 }, true],
  [{ bug: { seed: 5 } }, { budgetSeconds: 9000, budgetRuns: 4 }, false],
  [{ budgetSeconds: 9000, budgetRuns: 5 }, { budgetSeconds: 300 }, false],
] as const)('a campaign of 5 runs and 120 s with %j answers the budget %j: %s', ([changes, budget, expected]) => {
  expect(answers({ ...passed, ...changes }, budget)).toBe(expected);
});

describe('a case that names the faults of its minimal run', () => {
  /** Each seed fails after 10 s, and shrinks to its entry of `faults`. */
  const search = (faults: readonly (string | null)[], isFixed: boolean, budgetRuns?: number) =>
    searchByFaults(
      {
        run: (seed, budget) =>
          Promise.resolve({ ...passed, ...budget, runs: 1, cpuSeconds: 10, bug: { ...theBug, seed } }),
        minimalFaults: ({ seed }) => Promise.resolve(faults[seed - 1] ?? null),
      },
      { pattern: /kill/, firstSeed: 1, budgetSeconds: 30, budgetRuns, isFixed },
    );

  it('goes on past failures with other faults, within one budget', async () => {
    const outcome = await search(['power', 'power', 'kill'], false);
    expect(outcome).toMatchObject({ bug: { seed: 3 }, runs: 3, cpuSeconds: 30, others: [{ seed: 1, runs: 2 }] });
    expect(await search(['power', 'power', 'power', 'kill'], false)).toMatchObject({ bug: null, budgetSeconds: 30 });
    expect(await search(['power', 'power', 'kill'], false, 2)).toMatchObject({ bug: null, runs: 2, budgetRuns: 2 });
  });

  it('is not found by a failure that does not shrink, and is refuted by one', async () => {
    expect(await search([null], false)).toMatchObject({ bug: null });
    expect(await search([null], true)).toMatchObject({ bug: { seed: 1 } });
  });
});

describe('the table of known bugs', () => {
  const undecided: Outcome = { ...passed, undecided: { runs: 5, reason: 'the run broke' } };

  it.each<[string, Partial<Result>]>([
    ['found', { bad: failed, fixed: passed }],
    ['found', { bad: failed, hasNoFix: true }],
    ['missed', { bad: passed, hasNoFix: true }],
    ['missed', { bad: passed }],
    ['also in the fixed version', { bad: failed, fixed: failed }],
    ['fixed version not checked', { bad: failed, fixed: { ...passed, runs: 0 } }],
    ['fixed version not checked', { bad: failed, fixed: undecided }],
    ['does not run', { bad: undecided }],
    ['does not run', { error: 'npm failed' }],
  ])('says "%s"', (verdict, outcomes) => {
    expect(verdictOf(result('a', outcomes))).toBe(verdict);
  });

  it('fails for a total below its range, to which rare bugs count too, and not for a single miss', () => {
    const cases = Array.from({ length: 37 }, (_, index) => caseCalled(String(index), { miss: 'It is rare.' }));
    const resultsWith = (misses: number, miss: Partial<Result>) =>
      new Map(
        cases.map(({ name }, index) => [
          name,
          stored(result(name, index < misses ? miss : { bad: failed, fixed: passed })),
        ]),
      );
    for (const miss of [{ bad: passed }, { bad: failed, fixed: failed }])
      expect([1, 5, 12].map((misses) => judgeSection('Libraries', cases, resultsWith(misses, miss))?.isTooLow)).toEqual(
        [false, false, true],
      );
    expect(judgeSection('Libraries', [...cases, caseCalled('unmeasured')], resultsWith(0, {}))).toBeNull();
  });

  it('has earlier totals for each section', () => {
    const cases = selectCases(readCases(resolve(import.meta.dirname, '../../bench/known-bugs')), []);
    expect(new Set(Object.keys(earlierTotals))).toEqual(new Set(cases.map(sectionOf)));
  });

  it('counts unmeasured cases as not found, and gives the causes of misses and the other failures', () => {
    const cases = [
      caseCalled('a', { miss: 'It was rare.' }),
      caseCalled('b', { miss: 'It is rare.' }),
      caseCalled('c'),
    ];
    const fixed = { ...passed, budgetSeconds: 30, others: [{ ...otherCrash, seed: 1, runs: 2 }] };
    const results = [result('a', { bad: failed, fixed }), result('b', { bad: passed })];
    const table = resultTable(cases, new Map(results.map((one) => [one.name, stored(one)])));
    expect(table).toContain(
      'Found: 1 of 3 bugs. Budget: 120 s of CPU time for the bad version, 30 s of CPU time for the fixed one.',
    );
    expect(table).toContain('| 1.0.0 | 1.0.1 | a job \\| is lost | found | 9 s, 5 runs | 120 s, 5 runs |');
    expect(table).toContain('Not measured: c.');
    expect(table).toContain('- b: It is rare.');
    expect(table).not.toContain('It was rare.');
    expect(table).toContain('- a. Fixed version: crashes: Error (2).');
  });

  it('gives the share with and without the cases that are unavailable', () => {
    const cases = [caseCalled('a'), caseCalled('b', { unavailable: 'No registry has it.' }), caseCalled('c')];
    const table = resultTable(cases, new Map([['a', stored(result('a', { bad: failed, fixed: passed }))]]));
    expect(table).toContain('Found: 1 of 3 bugs, or 1 of 2 without');
    expect(table).toContain('- b: No registry has it.');
    expect(table).toContain('Not measured: c.');
  });

  it('does not count a bug that is in doubt', () => {
    const cases = [caseCalled('a'), caseCalled('b', { doubt: 'It has a twin.' })];
    const results = new Map(['a', 'b'].map((name) => [name, stored(result(name, { bad: failed, fixed: passed }))]));
    expect(resultTable(cases, results)).toMatch(/^Found: 1 of 2 bugs.*\*\*not confirmed\*\*.*- b: It has a twin/s);
  });

  it('gives no share if nothing was measured', () => {
    expect(resultTable([caseCalled('a')], new Map())).toBe('Not measured: a.');
  });

  it('gets a section of a page, and replaces only itself later', () => {
    const page = withTable(withTable('# Record\n', 'A', 'first'), 'A, set aside', 'other');
    expect(page).toMatch(/^# Record\n\n## A\n.*first.*## A, set aside\n.*other/s);
    expect(withTable(page, 'A', 'second')).toBe(page.replace('first', 'second'));
  });
});
