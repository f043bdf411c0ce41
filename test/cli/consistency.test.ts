// @module-tag long

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SpectrumVerdict } from '../../checkers/spectrum/spectrum.ts';
import { formatOperation } from '../../src/history/writer.ts';
import type { History, Json, Operation } from '../../src/history/operation.ts';
import type { TestRecord } from '../../src/store/run.ts';
import { figure2, r, sessions, w } from '../checkers/causal/cc-build.ts';
import { searchSeeds } from '../seeds.ts';
import { clew } from './clew.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-consistency-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

async function file(name: string, history: History): Promise<string> {
  const path = join(directory, name);
  await writeFile(path, history.map(formatOperation).join(''));
  return path;
}

describe('clew check --consistency', () => {
  it('spectrum reports which models hold, fail or are implied, and requires none', async () => {
    const path = await file('a.jsonl', sessions(...figure2.a));
    const { code, stdout } = await clew(['check', path, '--consistency', 'spectrum']);
    expect(code).toBe(0);
    expect(stdout).toContain('strongest that holds: causal memory (CM)');
    expect(stdout).toMatch(
      /✗ causal convergence \(CCv\) {2,}process 1 read x = 1 after x = 2, and process 0 read x = 2 after x = 1: they saw two writes in opposite orders/,
    );
    expect(stdout).toMatch(/✓ PRAM {2,}follows from causal memory \(CM\)/);
    expect(stdout).toMatch(/\? eventual \(convergence\)/);
  });

  it('spectrum calls a history neither valid nor invalid in the report if no model is required', async () => {
    const [path, report] = [await file('h.jsonl', sessions(...figure2.a)), join(directory, 'h.html')];
    await clew(['check', path, '--consistency', 'spectrum', '--report', report]);
    const page = await readFile(report, 'utf8');
    expect(page).toContain('<header class="banner placed">');
    // Only names that are there are said to be those of the literature.
    expect(page).toContain('It breaks the session guarantee ReadYourWrites.');
    const named = async (name: 'b' | 'd' | 'e'): Promise<string> => {
      await clew([
        'check',
        await file(`${name}.jsonl`, sessions(...figure2[name])),
        '--consistency',
        'spectrum',
        '--report',
        report,
      ]);
      return readFile(report, 'utf8');
    };
    expect(await named('d')).toContain('In results this is called NoTotalOrder.');
    expect(await named('b')).toContain('In the literature this is called WriteHBInitRead.');
    expect(await named('e')).toContain('It breaks the session guarantee MonotonicReads.');
    // Each model links to an anomaly that it forbids, in the same file.
    const linked = Array.from(page.matchAll(/href="#(anomaly-[^"]+)"/g), ([, id]) => `id="${id}"`);
    expect(linked).toContain('id="anomaly-missing-own-write"');
    expect(linked.filter((id) => !page.includes(id))).toEqual([]);
    expect(page).toContain('<li>B: read x = absent</li>');
    expect(page).toContain('The strongest model that holds: causal memory (CM)');
    await clew(['check', path, '--consistency', 'spectrum', '--at-least', 'CM', '--report', report]);
    expect(await readFile(report, 'utf8')).toContain('<header class="banner valid">');
  });

  it('requires a model with --at-least', async () => {
    const path = await file('b.jsonl', sessions(...figure2.b));
    const check = (least: string) => clew(['check', path, '--consistency', 'spectrum', '--at-least', least]);
    const kept = await check('causal-convergence');
    expect([kept.code, kept.stdout.split(' ', 2)]).toEqual([0, ['✓', 'VALID']]);
    const broken = await check('CM');
    expect(broken.code).toBe(1);
    expect(broken.stdout).toContain('INVALID');
    expect((await check('eventual')).code).toBe(2);
  });

  it('with one model checks it, explains the violation, and writes a minimal failing history', async () => {
    const path = await file(
      'e.jsonl',
      sessions(...figure2.e, [w('z', 1), w('z', 2), w('z', 3), r('z', 3)], [r('z', 1), r('z', 3)]),
    );
    const failing = join(directory, 'min.jsonl');
    const report = join(directory, 'e.html');
    const { code, stdout } = await clew([
      'check',
      path,
      '--consistency',
      'causal',
      '--failing',
      failing,
      '--report',
      report,
    ]);
    expect(code).toBe(1);
    expect(stdout).toContain(
      'process 2 read x = 1 though it had already learned of x = 2, which replaced it (WriteCORead)',
    );
    expect(stdout).toContain('process 0 wrote x = 1; process 0 wrote y = 1; process 1 read it; process 1 wrote x = 2');
    expect(stdout).toContain('It could have read: 2');
    expect(stdout).toContain('Minimal history that violates it (* the core):');
    expect(stdout).toMatch(/^\* process 2 read x = 1 \(lines \d+ and \d+, at 0\.\d{3} s\)$/m);
    expect(stdout).toMatch(/^ {2}process 0 wrote y = 1 \(lines/m);
    expect((await readFile(failing, 'utf8')).trimEnd().split('\n')).toHaveLength(12);
    expect((await clew(['check', failing, '--consistency', 'CC'])).code).toBe(1);
    const page = await readFile(report, 'utf8');
    expect(page).toContain('Consistency');
    expect(page).toContain('class="link learned"');
    expect(page).toContain('<th scope="col">Line</th>');
  });

  it('accepts assumptions about versions, and the commit order of the database', async () => {
    const [path, commits] = [join(directory, 'stale.jsonl'), join(directory, 'commits.jsonl')];
    const lines = [
      [0, '[["w","x",1]]'],
      [1, '[["w","x",2],["w","y",1]]'],
      [2, '[["r","y",1],["r","x",1]]'],
    ].flatMap(([process, value], i) =>
      ['invoke', 'ok'].map(
        (type, end) =>
          `{"index":${2 * i + end},"process":${process},"type":"${type}","f":"txn","value":${value},"time":${2 * i + end}}\n`,
      ),
    );
    await writeFile(path, lines.join(''));
    await writeFile(commits, '{"key":"x","value":1,"lsn":7}\n{"key":"x","value":2}\n');
    const check = (...more: readonly string[]) => clew(['check', path, '--consistency', 'serializable', ...more]);
    expect((await check()).code).toBe(0);
    const ordered = await check('--order', commits);
    expect(ordered.code).toBe(1);
    expect(ordered.stdout).toContain('This depends on the assumptions: without them, the level holds');
    expect(ordered.stdout).toContain('assumed: the versions of each key follow the given version order');
    expect((await check('--assume', 'linearizable-keys')).code).toBe(1);
    expect((await check('--order', path)).stderr).toContain('line 1: expected {"key": …, "value": …}');
  });

  it('prints JSON with everything', async () => {
    const path = await file('d.jsonl', sessions(...figure2.d));
    const { stdout } = await clew(['check', path, '--consistency', 'spectrum', '--json']);
    const printed = JSON.parse(stdout) as SpectrumVerdict;
    expect(printed.strongest).toEqual(expect.arrayContaining(['CCv', 'CM']));
    const sequential = printed.models.find(({ model }) => model === 'sequential');
    expect(sequential?.valid).toBe(false);
    expect(sequential?.explanations?.[0]?.smallest?.minimal).toBe(true);
  });

  it('knows transactions, an initial value, and several files at once', async () => {
    const txn = (index: number, process: number, type: 'invoke' | 'ok', value: string): string =>
      `{"index":${index},"process":${process},"type":"${type}","f":"txn","value":${value},"time":${index}}\n`;
    const path = join(directory, 'txn.jsonl');
    await writeFile(
      path,
      txn(0, 0, 'invoke', '[["w","x",1],["w","y",1]]') +
        txn(1, 0, 'ok', '[["w","x",1],["w","y",1]]') +
        txn(2, 1, 'invoke', '[["r","y",null],["r","x",null]]') +
        txn(3, 1, 'ok', '[["r","y",null],["r","x",1]]'),
    );
    const { stdout } = await clew(['check', path, '--consistency', 'spectrum']);
    expect(stdout).toMatch(/✗ read atomic/);
    expect(stdout).toMatch(/✓ read committed/);

    const zero = await file('zero.jsonl', sessions([r('x', 0), w('x', 1)]));
    expect((await clew(['check', zero, '--consistency', 'CC', '--init', '0'])).code).toBe(0);
    expect((await clew(['check', zero, '--consistency', 'CC'])).code).toBe(1);
    const both = await clew(['check', zero, path, '--consistency', 'spectrum', '--init', '0']);
    expect(both.stdout).toContain('txn.jsonl');
  });

  it.each([
    [['--consistency', 'serial'], 'unknown model of consistency "serial"'],
    [['--consistency', 'CM', '--at-least', 'CC'], '--at-least goes with --consistency spectrum'],
    [[], 'name the data type with --model'],
    [['--model', 'register', '--at-least', 'CC'], '--at-least goes with --consistency spectrum'],
  ])('refuses %o in one line', async (words, why) => {
    const path = await file('f.jsonl', sessions([w('x', 1)]));
    const { code, stderr } = await clew(['check', path, ...words]);
    expect(stderr).toContain(why);
    expect(stderr.trim().split('\n')).toHaveLength(1);
    expect(code).toBe(254);
  });

  it('lists the applicable models if the requested one does not apply', async () => {
    const path = await file(
      'g.jsonl',
      sessions([w('x', 1)]).map((line) => ({ ...line, f: 'add' })),
    );
    const { code, stdout } = await clew(['check', path, '--consistency', 'read-atomic']);
    expect(code).toBe(2);
    expect(stdout).toContain(
      'a history of operations has no model read-atomic (it has: linearizable, sequential, CCv,',
    );
  });

  it('decides strong eventual consistency if reads report which updates their nodes had seen', async () => {
    const line = (index: number, type: 'invoke' | 'ok', node: string, f: string, value: Json): Operation => {
      return { index, process: 0, type, f, value, node, time: index };
    };
    const history = [
      line(0, 'invoke', 'n1', 'add', { id: 1 }),
      line(1, 'ok', 'n1', 'add', null),
      line(2, 'invoke', 'n1', 'read', null),
      line(3, 'ok', 'n1', 'read', { seen: [1], state: 'a' }),
      line(4, 'invoke', 'n2', 'read', null),
      line(5, 'ok', 'n2', 'read', { seen: [1], state: 'b' }),
    ];
    const path = await file('told.jsonl', history);
    const { code, stdout } = await clew(['check', path, '--consistency', 'strong-eventual']);
    expect(code).toBe(1);
    expect(stdout).toContain('having seen the same 1 update, node n1 was in state "a"');
  });

  it('names the read whose possible values it lists', async () => {
    const path = await file('c.jsonl', sessions(...figure2.c));
    const { stdout } = await clew(['check', path, '--consistency', 'CM']);
    expect(stdout).toContain('Where process 1 read x = 1, it could have read: 2');
  });
});

describe('clew test --consistency', () => {
  const run = (...more: readonly string[]) =>
    clew([
      'test',
      'causal-store',
      '--cluster',
      'sim',
      ...(more.includes('--seed') ? [] : ['--seed', '3']),
      '--time-limit',
      '8',
      '--store',
      directory,
      ...more,
    ]);

  it(
    'reports which models the run satisfies, and requires none unless one is named',
    { tags: ['long', 'symlinks', 'exhaustive'] },
    async () => {
      // In about half of the runs with partitions, the two sides see writes in different orders.
      const { timed, code, stdout } = await searchSeeds(
        { first: 3, count: 12 },
        async (seed) => {
          const timed = ['--seed', String(seed), '--faults', 'partition', '--fault-interval', '1'];
          return { timed, ...(await run(...timed, '--consistency', 'spectrum')) };
        },
        (found) => !/The strongest model that holds: (?:linearizable|sequential)/.test(found.stdout),
      );
      expect(stdout).toContain(
        'The strongest model that holds: causal convergence (CCv) and causal memory (CM) and eventual (convergence).',
      );
      expect(stdout).toMatch(/✓ convergence +All nodes agree on \d+ keys, .*\d m?s after the last update or repair\./);
      expect(stdout).toMatch(/✓ causal +No read contradicts causal consistency: CC and CCv hold\./);
      expect(code).toBe(0);
      const history = join(directory, 'latest', 'history.jsonl');
      const placed = await clew(['check', history, '--consistency', 'eventual']);
      expect(placed.stdout).toMatch(/✓ eventual \(convergence\) +All nodes agree on \d+ keys/);
      const test = JSON.parse(await readFile(join(directory, 'latest', 'test.json'), 'utf8')) as TestRecord;
      expect(test.consistency).toEqual({ atLeast: null });
      expect(test.command).toContain('--consistency spectrum');
      const again = await clew(['replay', join(directory, 'latest'), '--store', directory]);
      expect(again.stdout).toContain('The strongest model that holds');

      const promised = await run(...timed, '--consistency', 'linearizable');
      expect(promised.code).toBe(1);
      expect((await run(...timed, '--consistency', 'spectrum', '--at-least', 'CCv')).code).toBe(0);
    },
  );

  it('explains a violation with the line numbers of history.jsonl', async () => {
    const { code, stdout } = await run('--mutant', 'no-session', '--verbose');
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /^violation: process \d+ read k\d+ = \S+ though it had already learned of k\d+ = \d+.* \(Write\w+\)$/m,
    );
    expect(stdout).toMatch(/^ {2}process \d+ wrote k\d+ = \d+(, and after that it |; process \d+ read it; )/m);
    expect(stdout).toMatch(/^It could have read: \d+/m);
    const file = /lines +numbered as in (\S+)/.exec(stdout)?.[1] ?? '';
    const lines = (await readFile(file, 'utf8')).split('\n');
    const told = [
      ...stdout.matchAll(/^[* ] process (\d+) (read|wrote) (k\d+) = (\S+) \(lines (\d+) and (\d+), at ([\d.]+) s\)$/gm),
    ];
    expect(told.length).toBeGreaterThan(1);
    for (const [, process, verb, key, value, begun, ended, seconds] of told) {
      const f = verb === 'wrote' ? 'write' : 'read';
      const at = (line: string | undefined): unknown => JSON.parse(lines[Number(line) - 1] ?? 'null');
      expect(at(begun)).toMatchObject({ process: Number(process), type: 'invoke', f, key });
      expect(at(ended)).toMatchObject({
        process: Number(process),
        type: 'ok',
        f,
        key,
        value: value === 'absent' ? null : (JSON.parse(value ?? '') as unknown),
      });
      expect((at(ended) as Operation).time / 1e9).toBeCloseTo(Number(seconds), 2);
    }
  });
});
