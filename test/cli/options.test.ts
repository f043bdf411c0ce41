/** What the options of all commands have in common: help, durations, and warnings. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { rowsOf } from '../../src/cli/catalogue.ts';
import { commandNames, loadCommand } from '../../src/cli/commands.ts';
import { layouts } from '../../src/cli/help.ts';
import { wordsFor } from '../../src/cli/maelstrom.ts';
import { durationIn, parseDuration } from '../../src/core/duration.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { parse } from './parse.ts';

const folder = temporaryFolder('options');

describe('--help', () => {
  it.each(commandNames)('of %s has each option once, the usual ones first, and two examples', async (name) => {
    const command = await loadCommand(name);
    let text = '';
    command.configureOutput({ writeOut: (more) => (text += more) }).outputHelp();
    const options = command.options.filter(({ hidden }) => !hidden).map((option) => option.name());
    expect(text.match(/(?<=^ {2}(-\w, )?--)[\w-]+/gm)?.sort()).toEqual([...options, 'help'].sort());
    expect(/^(?!Arguments)\w[\w ]*:$/m.exec(text)?.[0]).toBe(options.length > 4 ? 'Usual options:' : 'Options:');
    expect(text).toMatch(new RegExp(`\nExamples:\n(  npx clew ${name}.*\n){2}$`));
  });

  it('says of each budget of time whether it is wall-clock or CPU time', async () => {
    const options = (await Promise.all(commandNames.map(loadCommand))).flatMap((command) => command.options);
    const budgets = options.filter(({ flags }) => flags.endsWith('budget <time>'));
    expect(budgets).not.toEqual([]);
    for (const { flags, description } of budgets) expect(description, flags).toMatch(/(wall-clock|CPU) time/);
  });

  it.each(commandNames)('of %s groups only options that exist', async (name) => {
    const { options } = await loadCommand(name === 'test-all' ? 'test' : name);
    const grouped = Object.values(layouts[name]?.groups ?? {}).flatMap((names) => names.split(' '));
    expect(options.map((option) => option.name())).toEqual(expect.arrayContaining(grouped));
  });
});

describe('a duration', () => {
  it('has a unit, or is a bare number in the unit of its option', () => {
    const texts = ['90', '90s', '2m', '1.5h', '300ms', '1e3', '10 m'];
    expect(texts.map((text) => durationIn('s', text))).toEqual([90, 90, 120, 5400, 0.3, 1000, 600]);
    expect(['90', '2m'].map((text) => durationIn('ms', text))).toEqual([90, 120_000]);
    expect(['90', '1001ms'].map((text) => parseDuration(text))).toEqual([90_000, 1001]);
  });

  it.each(['', 's', 'ms', 'soon', '2d', '1m30s', 'Infinity', '1e308h'])('is not "%s"', (text) => {
    expect(durationIn('s', text)).toBeNull();
  });

  it.each([
    ['test raft --time-limit', 'timeLimit'],
    ['test-all raft --fault-interval', 'faultInterval'],
    ['fuzz raft --shrink-budget', 'shrinkBudget'],
    ['check h.jsonl --time-budget', 'timeBudget'],
    ['work redis://127.0.0.1 --lease', 'lease'],
  ])('is taken by %s', async (line, name) => {
    for (const text of ['120', '120s', '2m']) expect((await parse(line, text)).values[name]).toBe(120);
  });

  it('is taken by --latency, where a bare number is ms', () => {
    for (const latency of ['2000', '2s']) expect(wordsFor({ latency }, [])).toContain('latency=2000');
  });

  it('is taken from a configuration file, whose unused defaults get no warning', async () => {
    const file = join(folder, 'clew.config.mjs');
    await writeFile(file, `export default ${JSON.stringify({ faultInterval: '2m' })};`);
    const { values, printed } = await parse('test raft --faults none --config', file);
    expect(values['faultInterval']).toBe(120);
    expect(printed).not.toContain('warning');
  });
});

describe('an option without effect', () => {
  it.each([
    ['test raft --faults none --fault-interval 2', '--fault-interval has no effect with --faults none'],
    ['check h --checker set --no-evidence', '--no-evidence has no effect with --checker'],
    ['check h --consistency causal --jobs 2', '--jobs has no effect with --consistency'],
    ['check h --model kv --json --show 3', '--show has no effect with --json'],
    ['check h --show 3 --report r.html', '--report has no effect without --model, --checker or --consistency'],
    ['maelstrom test -w echo --topology line', '--topology has no effect without -w broadcast'],
    ['fuzz raft --no-hints', '--no-hints has no effect without --mutant'],
    ['fuzz raft --no-shrink --shrink-budget 5', '--shrink-budget has no effect with --no-shrink'],
    ['fuzz raft --check-determinism --json', '--json has no effect with --check-determinism'],
    ['replay run --json --bisect', '--json has no effect with --bisect'],
    ['replay run --fail-fast', '--fail-fast has no effect on a single run'],
    ['ui --export pages --port 80', '--port has no effect with --export'],
  ])('is named in: %s', async (line, warning) => {
    expect((await parse(line)).printed).toBe(`warning: ${warning}\n`);
  });

  it.each([
    ['replay run --no-variations --bisect', '--no-variations has no effect with --bisect'],
    ['replay run --accept crash --bisect', '--accept has no effect with --bisect'],
    ['fuzz raft --check-determinism --require-checks all', '--require-checks has no effect with --check-determinism'],
    ['fuzz raft --check-determinism --nights n.json', '--nights has no effect with --check-determinism'],
    ['fuzz --check-determinism --resume c', '--resume has no effect with --check-determinism'],
    ['check h --model kv --workload ./mine.ts', '--workload has no effect on a history file'],
  ])('is refused if a verdict would depend on it: %s', async (line, problem) => {
    await expect(parse(line)).rejects.toThrow(`${problem}: leave it out`);
  });

  it.each([
    'test raft --fault-interval 2',
    'test-all raft --faults none --faults kill --fault-interval 2',
    'check h --model kv --jobs 2 --show 3',
    'replay run --variations 5 --bisect',
    'ui --export pages',
  ])('is not in: %s', async (line) => {
    expect((await parse(line)).printed).toBe('');
  });
});

it('clew list takes a server or a service, too', async () => {
  expect((await rowsOf('faults', 'etcd')).find(({ name }) => name === 'membership')).toMatchObject({
    clusters: ['sim', 'netns', 'docker'],
  });
  expect(await rowsOf('workloads', './examples/services/seats.clew.ts')).toMatchObject([{ name: 'promise' }]);
});
