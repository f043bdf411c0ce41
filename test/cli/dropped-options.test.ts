/** No value of an option is dropped silently: not if it is given twice, and not beside the configuration file. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { commandNames, loadCommand } from '../../src/cli/commands.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { parse } from './parse.ts';

const folder = temporaryFolder('dropped-options');

/** What a second use of each option does. A new option that takes a value needs a place here. */
const flagsBy = {
  combined: `--faults --mix --hosts --require-checks --nemesis --consistency-models --set --rename --ignore --include
    --accept --merge --allow --assume`,
  /** No verdict depends on them. */
  replaced: '--store --jobs --port --show --lease --out --output --report --failing --export --write',
  refused: `--workload --fault-interval --cluster --ssh-config --namespace --selector --agent-image --container --context
    --operator-selector --operator-namespace --world --nodes --concurrency --rate --time-limit --seed --mutant --runs
    --without --keep-files --consistency --at-least --queue --nights --config --seeds --budget --trials --shrink-budget
    --resume --shard --check-budget --bisect-build --campaigns --kill-budget --control --policy --model --checker --order
    --system --format --transform --read --init --nil --failed-cas --time-budget --memory-budget --max-timeout-effects
    --max-timeout-delay --variations --bisect --futures --at --node --disk --debugger --process --symbols --artifact --ci
    --build --remove --proxy --bin --node-count --latency --latency-dist --nemesis-interval --topology --availability
    --key-count --max-txn-length --max-writes-per-key --test-count --nodes-file --username --password --ssh-private-key
    --requests --deviations --depth --crashes --timers --slow-syncs --after --from --only`,
};

const treatmentOf = (command: string, flag: string): string | undefined =>
  command === 'test-all' && flag === '--workload'
    ? 'combined'
    : Object.entries(flagsBy).find(([, flags]) => flags.split(/\s+/).includes(flag))?.[0];

const samples: Readonly<Record<string, readonly [string, string]>> = {
  '--set': ['a=21', 'b=43'],
  '--mix': ['a=21', 'b=43'],
  '--rename': ['a=21', 'b=43'],
  '--queue': ['redis://21.invalid', 'redis://43.invalid'],
  '--trials': ['only', 'none'],
  '--without': ['invariants', 'others'],
  '--debugger': ['gdb', 'dlv'],
};
const valuesOf = (flag: string) => samples[flag] ?? ['21', '43'];

/** Other commands take any word as an argument, and need no option. */
const starts: Readonly<Record<string, string>> = { debug: 'debug x --at 21', work: 'work redis://a.invalid' };

const commands = await Promise.all(commandNames.map(loadCommand));
const rows = commands.flatMap((command) =>
  command.options
    .filter(({ required, optional }) => required || optional)
    .map((option) => ({
      name: command.name(),
      flag: option.long ?? '',
      field: option.attributeName(),
      start: starts[command.name()] ?? [command.name(), ...command.registeredArguments.map(() => 'x')].join(' '),
      hasConfig: command.options.some(({ long }) => long === '--config'),
    })),
);

let files = 0;
function config(fields: object): readonly string[] {
  const file = join(folder, `${files++}.config.mjs`);
  writeFileSync(file, `export default ${JSON.stringify(fields)};`);
  return ['--config', file];
}

it.each(rows)('$name $flag, given twice, is combined, replaced visibly or refused', async (row) => {
  const { name, flag, field, start } = row;
  const [first, second] = valuesOf(flag);
  const outcome = await parse(start, flag, first, flag, second).then(
    ({ values, printed }) => {
      if (/21.*43/.test(JSON.stringify(values[field]))) return 'combined';
      return printed.includes(`${flag} ${second} replaces ${flag} ${first}`) ? 'replaced' : 'dropped';
    },
    (thrown: unknown) =>
      /can't be combined|has no counterpart|expected invariants/.test(String(thrown)) ? 'refused' : thrown,
  );
  expect(outcome).toBe(treatmentOf(name, flag));
});

// `--without` has only one value.
it.each(rows.filter(({ hasConfig, flag }) => hasConfig && !['--config', '--without'].includes(flag)))(
  '$name $flag, beside the configuration, is combined with it or replaces it visibly',
  async ({ name, flag, field, start }) => {
    const [first, second] = valuesOf(flag);
    const value = flag === '--set' ? [first] : first;
    const { values, printed } = await parse(start, ...config({ [name]: { [field]: value } }), flag, second);
    if (['--set', '--mix', '--rename'].includes(flag)) expect(JSON.stringify(values[field])).toMatch(/21.*43/);
    else expect(printed).toMatch(new RegExp(`^the command line replaces in .*: ${flag} \\S*${first}'?$`, 'm'));
  },
);

describe('one command line', () => {
  it.each([
    ['test x --faults kill --faults pause,clock', 'faults', ['kill', 'pause', 'clock']],
    ['test x --faults none --faults none', 'faults', ['none']],
    ['test x --seed 1 --seed 1', 'seed', 1],
    ['test x --set a=1 --set a=1', 'set', { a: 1 }],
    ['test-all x --set a=1 --set a=2', 'set', { a: [1, 2] }],
  ])('%s is taken', async (line, field, value) => {
    expect(await parse(line)).toMatchObject({ values: { [field]: value }, printed: '' });
  });

  it.each([
    ['test x --faults none --faults kill', '"none" stands alone'],
    ['test x --set bug=forget --set bug=no', '--set bug has two values'],
    ['replay x --variations 3 --no-variations', "--variations 3 and --no-variations can't be combined"],
    ['test x --config a.ts --no-config', "--config a.ts and --no-config can't be combined"],
    ['test x --queue redis://:secret@a --queue redis://b', /^--queue redis:..a and --queue redis:..b can't/],
  ])('%s is refused', async (line, problem) => {
    await expect(parse(line)).rejects.toThrow(problem);
  });
});

describe('the configuration', () => {
  it('has its settings merged by name with those of a section and of the command line', async () => {
    const file = config({ set: { a: 1, b: 1, c: 1, d: 1 }, test: { set: { b: 2 } } });
    const { values, printed } = await parse('test x --set c=3 --set d=1', ...file);
    expect(values['set']).toEqual({ a: 1, b: 2, c: 3, d: 1 });
    expect(printed).toMatch(/^defaults from .*: --set a=1 --set b=2\nthe command line replaces in .*: --set c=1\n$/);
  });

  it('names a system that the command line replaces, and no value that it repeats', async () => {
    const { printed } = await parse('test paxos --nodes 3', ...config({ system: 'raft', nodes: 3 }));
    expect(printed).toMatch(/^the command line replaces in .*: raft\n$/);
  });

  it("is printed without its queue's password", async () => {
    const { printed } = await parse('test x', ...config({ queue: 'redis://:secret@a.invalid' }));
    expect(printed).toMatch(/: --queue redis:\/\/a\.invalid\n$/);
  });
});
