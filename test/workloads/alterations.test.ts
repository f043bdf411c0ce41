import { expect, it } from 'vitest';
import { isFields, isList, type Json } from '../../src/core/json.ts';
import { wrongHistories } from '../../src/runner/check/wrong-histories.ts';
import { did, history } from '../checkers/build.ts';

const objectsIn = (value: Json): readonly Json[] =>
  isList(value) || isFields(value) ? [value, ...Object.values(value).flatMap((part) => objectsIn(part ?? null))] : [];

it('no object is in two operations of an altered history', () => {
  const calls = [1, 2, 3, 4].flatMap((id) => did(0, 'take', { for: [id] }, { ticket: { id } }));
  // The last call is a refusal.
  const given = history(...calls).map((one) => (one.index === 7 ? { ...one, type: 'fail' as const } : one));
  const all = wrongHistories(given, {
    includes: () => true,
    isRead: () => false,
    isRefusal: ({ completion }) => completion.type === 'fail',
    resultOf: (value) => value,
    valueWith: (_value, result) => result,
  }).toArray();
  expect(all.map(({ change }) => change).join()).toMatch(/returns.*no effect.*twice.*refused/);
  const sharing = all.filter((wrong) => {
    const objects = wrong.history.flatMap(({ value }) => objectsIn(value));
    return new Set(objects).size < objects.length;
  });
  expect(sharing.map(({ change }) => change)).toEqual([]);
});

it.each([0, 1, 2, 3, 4, 5, 6, 7])('a short history also has a copy in which only read %i returns nothing', (chosen) => {
  const given = history(...Array.from({ length: 8 }, (_, value) => did(0, 'read', null, value)).flat());
  const all = wrongHistories(given, {
    includes: () => true,
    isRead: () => true,
    isRefusal: () => false,
    resultOf: (value) => value,
    valueWith: (_value, result) => result,
  });
  expect(all.some((wrong) => wrong.history[2 * chosen + 1]?.value === null)).toBe(true);
});

const asWritten = {
  includes: () => true,
  resultOf: (value: Json) => value,
  valueWith: (_: Json, result: Json) => result,
};

it('an update that returns its argument gets another result', () => {
  const all = wrongHistories(history(...did(0, 'say', 5, 5)), {
    ...asWritten,
    isRead: () => false,
    isRefusal: () => false,
  });
  expect(all.some(({ history: [call, end] }) => call?.value === 5 && end?.value !== 5)).toBe(true);
});

it("a service's refusal becomes the response of a call that was served", () => {
  const given = history(...did(0, 'leave', 'ida', 'left'), ...did(0, 'leave', 'jon', 'refused'));
  const all = wrongHistories(given, {
    ...asWritten,
    isRead: () => true,
    isRefusal: ({ completion }) => completion.value === 'refused',
  });
  const wrong = all.find(({ change }) => change === 'each refused "leave" succeeds');
  expect(wrong?.history.map(({ value }) => value)).toEqual(['ida', 'left', 'jon', 'left']);
});
