import { describe, expect, test } from 'vitest';
import { checkSessions, type SessionVerdict } from '../../../checkers/sessions/sessions.ts';
import { checkSpectrum, consistency } from '../../../checkers/spectrum/spectrum.ts';
import { columnsOfSessions, figure2, r, sessions, w, type Step } from '../causal/cc-build.ts';
import { analysed, judgeSessions } from '../causal/cm-trial.ts';
import { rounds } from '../rounds.ts';

const verdicts = (...lists: readonly (readonly Step[])[]): readonly SessionVerdict[] =>
  checkSessions(analysed(columnsOfSessions(...lists)).causal, (_, mode) => mode !== undefined);

/** The guarantees that are violated, strictly in capitals and graded in small letters. */
const violated = (...lists: readonly (readonly Step[])[]): string =>
  verdicts(...lists)
    .filter(({ valid }) => valid === false)
    .map(({ model, mode }) => (mode === 'strict' ? model : model.toLowerCase()))
    .join(' ');

describe('the variants of the session guarantees', () => {
  test('RYW: a session reads the initial value after its own write', () => {
    expect(violated([w('x', 1), r('x', null)])).toBe('RYW ryw');
  });

  test('MR: a session reads the initial value after reading another’s write', () => {
    expect(violated([w('x', 1)], [r('x', 1), r('x', null)])).toBe('MR mr');
  });

  test('MW: y = 1 was written after x = 1, so a reader of y = 1 must see x', () => {
    expect(violated([w('x', 1), w('y', 1)], [r('y', 1), r('x', null)])).toBe('MW mw');
  });

  test('WFR: the writer of y = 1 had read x = 1', () => {
    expect(violated([w('x', 1)], [r('x', 1), w('y', 1)], [r('y', 1), r('x', null)])).toBe('WFR wfr');
  });

  test('strict MR: two readers saw the same two writes in different orders; graded, neither write is the older', () => {
    expect(violated([w('x', 1)], [w('x', 2)], [r('x', 1), r('x', 2)], [r('x', 2), r('x', 1)])).toBe('MR');
  });

  test('strict RYW: each session orders its own write before that of the other', () => {
    expect(violated(...figure2.a)).toBe('RYW');
  });

  test('strict RYW through an older own write: one session has x = 1, x = 2 before 3, and the other 3 before 1', () => {
    expect(violated([w('x', 1), w('x', 2), r('x', 3)], [w('x', 3), r('x', 1)])).toBe('RYW');
  });

  test('graded RYW only: the writer of x = 2 had seen x = 1, but a version order could put it first', () => {
    expect(violated([w('x', 1)], [r('x', 1), w('x', 2), r('x', 1)])).toBe('ryw');
  });

  test('a violation has the path that makes the write visible, and the version that it should have overwritten', () => {
    const [, , , , mw] = verdicts([w('x', 1), w('x', 2), w('y', 1)], [r('y', 1), r('x', 1)]);
    // Rows: x = 1, read y, x = 2, read x, y = 1.
    expect(mw?.violations).toEqual([
      {
        pattern: 'MonotonicWrites',
        key: 'x',
        core: [0, 2, 3],
        process: 1,
        repeats: 1,
        arrows: [
          { from: 2, to: 4, relation: 'po' },
          { from: 4, to: 1, relation: 'rf' },
          { from: 1, to: 3, relation: 'po' },
          { from: 0, to: 3, relation: 'rf' },
          { from: 2, to: 0, relation: 'vo', because: 3 },
          { from: 0, to: 2, relation: 'vo' },
        ],
      },
    ]);
  });

  test('on a cycle of po and rf, graded guarantees are unknown, strict ones are not', () => {
    const all = verdicts([r('x', 1), w('y', 1)], [r('y', 1), w('x', 1)]);
    expect(new Set(all.map(({ mode, valid }) => `${String(mode)} ${valid}`))).toEqual(
      new Set(['strict true', 'graded unknown']),
    );
  });
});

describe('the plain session guarantees', () => {
  const idle = r('z', null);

  test.each([
    ['RYW', [[w('x', 1), w('x', 2), r('x', 1), r('x', 2)]]],
    [
      'MR',
      [
        [w('x', 1), w('x', 2)],
        [idle, r('x', 2), r('x', 1), r('x', 2)],
      ],
    ],
    ['MR', [[w('x', 1)], [w('x', 2)], [r('x', 2), r('x', 1), r('x', 2)]]],
    ['MR', [[w('x', 1)], [w('x', 2)], [r('x', 1), r('x', 2), r('x', 1)]]],
  ] as const)('%s blames the stale read, and not a correct one: case %#', (model, lists) => {
    const { reason, findings } = consistency(model).check(sessions(...lists));
    expect(reason).toMatch(/^not \w+ \(\w+\): process \d read x = 1/);
    expect(findings[0]?.reason).toMatch(/^process \d read x = 1 after/);
  });

  test.each([
    ['wrote', [w('x', 1), w('x', 2)], []],
    ['read', [r('x', 1), w('x', 2)], [w('x', 1)]],
    ['swapped', [{ ...w('x', [1, 2]), f: 'cas' }], [w('x', 1)]],
  ])('a write is newer than the version that its session %s, also for other readers', (_, ...writers) => {
    const history = sessions(...writers, [w('x', 3)], [r('x', 2), r('x', 3)], [r('x', 3), r('x', 1)]);
    const models = ['MR', 'MR-graded', 'MR-any-order'] as const;
    expect(models.map((model) => consistency(model).check(history).valid)).toEqual([false, true, true]);
  });

  test('guarantees that need opposite orders of versions pass alone, and fail together', () => {
    const lists = [[w('x', 1), r('x', 2)], [w('x', 2)], [r('x', 2), r('x', 1)]];
    const history = sessions(...lists);
    expect([consistency('RYW').check(history).valid, consistency('MR').check(history).valid]).toEqual([true, true]);
    const { valid, findings } = consistency('MR', { alsoPromised: ['RYW'] }).check(history);
    expect([valid, findings[0]?.reason]).toEqual([false, expect.stringContaining('MR together with RYW')]);
    expect(checkSpectrum(columnsOfSessions(...lists)).strongest).toEqual(['CM', 'RYW', 'MW', 'WFR']);
  });
});

test('verdicts on random histories match the definition', { tags: ['long'] }, () => {
  const statistics = judgeSessions(rounds(3000));
  for (const model of ['RYW', 'MR', 'MW', 'WFR']) {
    for (const mode of ['plain', 'strict', 'graded']) {
      expect(statistics[`${model} ${mode} true`]).toBeGreaterThan(rounds(1500));
      expect(statistics[`${model} ${mode} false`]).toBeGreaterThan(rounds(5));
    }
  }
});
