import { expect, it } from 'vitest';
import type { DrawingChecker, Picture } from '../../../checkers/picture.ts';
import { picturesBy } from '../../../src/runner/store/render-pictures.ts';
import { workloads } from '../../../src/workloads/index.ts';
import type { Workload } from '../../../src/workloads/workload.ts';

const picture: Picture = { title: 'T', legend: 'L', states: {}, lanes: [] };
const checker: DrawingChecker = {
  name: 'mine',
  check: () => ({ valid: true }),
  picture: (_history, { valid }) => ({ ...picture, title: `valid: ${valid}` }),
};

function drawn(draw: Workload['picture'], checkers: readonly DrawingChecker[] = []) {
  const [known] = workloads;
  if (known === undefined || draw === undefined) throw new Error('nothing to draw with');
  const complaints: string[] = [];
  const workload = { ...known, name: 'own', checkers: () => checkers, picture: draw };
  const pictures = picturesBy(workload, [], { mine: { valid: false } }, (why) => complaints.push(why));
  return { titles: pictures.map(({ title }) => title), complaints };
}

it('the pictures of the workload and of its checkers are kept', () => {
  expect(drawn(() => picture, [checker])).toEqual({ titles: ['T', 'valid: false'], complaints: [] });
  expect(drawn(() => null)).toEqual({ titles: [], complaints: [] });
});

it('a malformed picture is left out with a warning', () => {
  const lane = { name: 'x', marks: [{ name: 'a', state: 's', from: Number.NaN, operations: [] }] };
  expect(drawn(() => ({ ...picture, lanes: [lane] })).complaints).toEqual([
    'the picture of own is left out: lanes[0].marks[0] is malformed',
  ]);
  const complaints = drawn(() => {
    throw new Error('no paint');
  }, [checker]);
  expect(complaints).toEqual({
    titles: ['valid: false'],
    complaints: [
      expect.stringMatching(/^the picture of own is left out: no paint \(test.runner.store.render-pictures\.test\.ts:/),
    ],
  });
});
