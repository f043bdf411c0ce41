/** Each feature of `clew check` in each layout: it gives the right verdicts, or the refusal names it. */
// @module-tag long

import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  inTurn,
  layoutNames,
  layouts,
  read,
  write,
  type Layout,
  type LayoutName,
  type Step,
} from '../../history/layouts.ts';
import { checkedFiles } from './checked-files.ts';

const { save, saveAs, check } = checkedFiles('matrix');

interface Feature {
  readonly valid: readonly Step[];
  readonly invalid: readonly Step[];
  readonly options?: readonly string[];
  /** False for a layout that has no way to write these histories. */
  readonly isExpressible?: (layout: Layout) => boolean;
  /** What the refusal has to say, if the layout is refused. */
  readonly refusal?: (layout: Layout, name: LayoutName) => string | false;
  /** The paths of the history. By default it is one plain file. */
  readonly files?: (layout: Layout, steps: readonly Step[]) => readonly string[];
}

const valid = [write(0, 1), write(0, 2), read(1, 2)];
// Nobody wrote this value, which every format can show.
const invalid = [write(0, 1), write(0, 2), read(1, 3)];
const both = (change: (steps: readonly Step[]) => readonly Step[]) => ({
  valid: change(valid),
  invalid: change(invalid),
});
const each = (change: (step: Step) => Step) => both((steps) => steps.map(change));
const looks = each((step) => (step.f === 'read' ? { ...step, f: 'look' } : step));

const hasNames = ({ kind }: Layout): boolean => kind !== 'transactions';
const big = 2n ** 60n;

/** Returns the path of a module that exists once the tests run. */
function module(name: string, body: string): string {
  beforeAll(() => void saveAs(name, `export default ${body};\n`));
  return `./${name}`;
}

// It halves each number, wherever the layout has it.
const halve = module(
  'halve.mjs',
  `(operation) => {
    const half = (value) => (typeof value === 'number' ? Math.floor(value / 2) : value);
    const { value } = operation;
    return { ...operation, value: Array.isArray(value) ? value.map(([f, key, held]) => [f, key, half(held)]) : half(value) };
  }`,
);

// A function as the manual describes it: it gets an element, a row, or else a line.
const convert = module(
  'convert.mjs',
  String.raw`(record) => {
    if (typeof record === 'string') {
      const [, process, type, f, value] = /(\d+)\W+(?:type )?:(\w+)\W+(?:f )?:(\w+)\W+(?:value )?(\w+)/.exec(record);
      record = { process, type, f, value: value === 'nil' ? null : Number(value) };
    }
    return JSON.parse(JSON.stringify(record).replaceAll('"look"', '"read"'));
  }`,
);

const oneFile = (layout: Layout, steps: readonly Step[]): readonly string[] => [
  save(layout.write(inTurn(steps)), layout.extension),
];

function perClient(layout: Layout, steps: readonly Step[]): readonly string[] {
  const groups = Map.groupBy(inTurn(steps), ({ process }) => process);
  return [...groups.values()].map((calls) => save(layout.write(calls), layout.extension));
}

const withoutTimes = ({ hasTimes }: Layout): string | false => !hasTimes && '--merge orders the files by the times';

const withPair = (step: Step, key: string): Step => ({ ...step, input: [key, step.input], output: [key, step.output] });
// The write of another key would make the read stale.
const paired = both((steps) => {
  const [first, second, last] = steps.map((step) => withPair(step, 'x')) as [Step, Step, Step];
  return [first, second, withPair(write(0, 9), 'y'), last];
});

const features: Readonly<Record<string, Feature>> = {
  'no option': { valid, invalid },
  gzip: {
    valid,
    invalid,
    files: (layout, steps) => [save(gzipSync(layout.write(inTurn(steps))), `${layout.extension}.gz`)],
  },
  '--init 7': { valid: [read(1, 7), ...valid], invalid: [read(1, 8), ...valid], options: ['--init', '7'] },
  '--init 0': { valid: [read(1, 0), ...valid], invalid: [read(1, 8), ...valid], options: ['--init', '0'] },
  'a large --init': { valid: [read(1, big + 1n)], invalid: [read(1, big + 2n)], options: ['--init', String(big + 1n)] },
  'large integers': {
    valid: [write(0, big + 1n), read(1, big + 1n)],
    invalid: [write(0, big + 1n), read(1, big + 2n)],
  },
  '--key': {
    ...paired,
    options: ['--key'],
    refusal: (layout) => !hasNames(layout) && '--key splits values',
    files: (layout, steps) => oneFile(layout, hasNames(layout) ? steps : valid),
  },
  'the nemesis': {
    ...both((steps) => [{ process: 'nemesis', f: 'kill', input: 'n1', output: 'n1' }, ...steps]),
    isExpressible: hasNames,
  },
  '--ignore an operation': {
    ...both((steps) => [...steps, { ...read(1, 5), f: 'ping' }]),
    options: ['--ignore', 'ping'],
    isExpressible: hasNames,
  },
  '--ignore a field': {
    ...each((step) => ({ ...step, more: { shard: 3 } })),
    options: ['--ignore', 'shard'],
    isExpressible: ({ hasFields }) => hasFields,
  },
  '--rename': { ...looks, options: ['--rename', 'look=read'], isExpressible: hasNames },
  '--transform': {
    valid: [write(0, 2), write(0, 4), read(1, 5)],
    invalid: [write(0, 2), write(0, 4), read(1, 6)],
    options: ['--transform', halve],
  },
  '--transform with an unknown field': {
    ...each((step) => (step.f === 'read' ? { ...step, output: null, more: { got: step.output } } : step)),
    options: [
      '--transform',
      module('got.mjs', `({ got, ...op }) => (op.type === 'ok' && op.f === 'read' ? { ...op, value: got } : op)`),
    ],
    isExpressible: ({ hasFields }) => hasFields,
  },
  '--read': {
    ...looks,
    options: ['--read', convert],
    isExpressible: hasNames,
    // The function gets the whole object.
    refusal: (_, name) => name === 'wrapped JSON' && 'use --transform in place of --read',
  },
  '--read with --key': {
    ...paired,
    options: ['--read', module('same.mjs', '(record) => record.operations ?? record'), '--key'],
    isExpressible: (layout) => layout.hasFields && layout !== layouts['EDN lines'],
  },
  'only completions': {
    ...each((step) => ({ ...step, lacksInvocation: true })),
    isExpressible: ({ kind }) => kind === 'events',
  },
  'an excerpt with --init': {
    ...each((step) => ({ ...step, lacksInvocation: step.f === 'read' })),
    options: ['--init', 'null'],
    isExpressible: ({ kind }) => kind === 'events',
  },
  '--merge': {
    valid,
    invalid: [write(0, 1), write(0, 2), read(1, 1)],
    options: ['--merge'],
    files: perClient,
    refusal: withoutTimes,
  },
  '--merge with --rename and --transform': {
    valid: [write(0, 2), write(0, 4), { ...read(1, 5), f: 'look' }],
    invalid: [write(0, 2), write(0, 4), { ...read(1, 3), f: 'look' }],
    options: ['--merge', '--rename', 'look=read', '--transform', halve],
    files: perClient,
    refusal: withoutTimes,
  },
};

const questionFor = ({ kind }: Layout): readonly string[] =>
  kind === 'transactions' ? ['--consistency', 'serializable'] : ['--model', 'register'];

describe.each(Object.entries(features))('%s', (_, feature) => {
  const { options = [], isExpressible = () => true, refusal, files = oneFile } = feature;

  test.each(layoutNames.filter((name) => isExpressible(layouts[name])))('in %s', async (name) => {
    const layout = layouts[name];
    const expected = refusal?.(layout, name) ?? false;
    for (const isValid of [true, false]) {
      const paths = files(layout, isValid ? feature.valid : feature.invalid);
      const results = await check([...paths, ...questionFor(layout), ...options]);
      expect(results, results[0]?.text).toMatchObject([
        expected === false
          ? { valid: isValid }
          : { valid: 'refused', text: expect.stringContaining(expected) as string },
      ]);
    }
  });
});

test.each(layoutNames.filter((name) => layouts[name].hasTimes))(
  'a finding names its file and line in %s',
  async (name) => {
    const layout = layouts[name];
    const steps = [write(0, 1), read(1, 1), read(1, 4242)];
    const paths = perClient(layout, steps);
    const lines = layout.write(inTurn(steps).slice(1)).split('\n');
    const line = lines.findIndex((text) => text.includes('4242')) + (layout.kind === 'events' ? 0 : 1);
    const [result] = await check([...paths, '--merge', '--model', 'register']);
    expect(result?.findings.map(({ files, lines }) => [files?.at(-1), lines.at(-1)])).toEqual([[paths[1], line]]);
  },
);
