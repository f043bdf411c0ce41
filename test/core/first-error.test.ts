import { expect, it } from 'vitest';
import { withLoggedErrors, type LoggedError, firstLoggedError, subclassOfOutput } from '../../src/core/first-error.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';

const last = ['java.lang.IllegalStateException: giving up', '\tat a.Main.start(Main.java:9)'];
function subclassAfter(lines: readonly string[], exitMs = 5) {
  const errors = [...lines, ...last].reduce<readonly LoggedError[]>((all, line) => withLoggedErrors(all, line, 0), []);
  const loggedError = firstLoggedError(errors, exitMs);
  return subclassOfOutput({ last: [last.join('').replace('\t', ' ')], ...omitUndefined({ loggedError }) });
}
const gap = ['12:00:01 ERROR Log - entry 17 is missing at n2', 'ERROR Node - no log', 'INFO stopping'];

it('crashes with one last message differ by their first error, or by its root cause', () => {
  expect(subclassAfter(gap)).toBe('Log - entry # is missing at n');
  const stack = [
    'a.WrappedException: x',
    '\tat a.B.run(B.java:1)',
    'Caused by: a.BadIndexException: 7',
    '\tat a.Log.get(Log.java:3)',
  ];
  expect(subclassAfter(['ERROR Updater - caught', ...stack])).toBe('a.BadIndexException at a.Log.get(Log.java:#)');
});

it('old errors, warnings, errors of the network and the last message itself make no subclass', () => {
  expect(subclassAfter(gap, 5000)).toBeUndefined();
  expect(subclassAfter(['WARN state ERROR', 'ERROR Rpc - failed to connect to n3', 'INFO stopping'])).toBeUndefined();
  expect(subclassAfter(['ERROR Main - stopping'])).toBeUndefined();
});
