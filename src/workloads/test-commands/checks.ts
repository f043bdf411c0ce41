/** Lists each test command of a project as passed, failed or not checked, and the failures that faults have excused. */

import { resultOn, passedInRun, type Check } from '../../../checkers/checks.ts';
import type { TestCommand, TestSuite } from '../../definitions/test-suite.ts';
import { fieldsOf } from '../../core/json.ts';
import type { Pair } from '../../history/pairs.ts';

export interface RunTests {
  readonly suite: TestSuite;
  /** Those that the run has drawn. */
  readonly commands: readonly TestCommand[];
}

const messagesMax = 10;
const messageMax = 200;

const optional = (name: string, reason: string): Check => ({
  kind: 'command',
  name,
  isRequired: false,
  status: 'not-checked',
  reason,
});

/**
 * A command that the run has invoked is required: it must exit with 0 in some run. The others are not, since no single run
 * can have them all. `failures` has the reasons of those that have failed.
 */
export function commandChecks(
  all: readonly Pair[],
  failures: ReadonlyMap<string, string>,
  tests?: RunTests,
): readonly Check[] {
  // After a failure before the faults, operations only repeat that failure.
  const calls = all.filter(
    ({ invocation, completion }) => invocation.key !== undefined && fieldsOf(completion?.value)['first'] === undefined,
  );
  const byName = Map.groupBy(calls, ({ invocation }) => invocation.key ?? '');
  const known = new Map(tests?.suite.commands.map((command) => [command.name, command]));
  return [...new Set([...known.keys(), ...byName.keys(), ...failures.keys()])].map((name): Check => {
    const subject = { kind: 'command', name, isRequired: true } as const;
    const [failure, own, command] = [failures.get(name), byName.get(name), known.get(name)];
    if (failure !== undefined) return { ...subject, status: 'failed', reason: failure };
    if (own !== undefined) {
      const succeeded = own.filter(({ completion }) => completion?.type === 'ok');
      return {
        ...subject,
        ...resultOn(succeeded.length, 'execution', `it ${own[0]?.completion?.error ?? 'did not end'}`),
      };
    }
    if (command !== undefined && tests?.commands.includes(command) === false)
      return optional(
        name,
        ['eventually', 'finally'].includes(command.kind)
          ? 'a run has one final command, and other seeds draw this one'
          : 'only other seeds draw it',
      );
    return command?.kind === 'first' && calls.length > 0
      ? { ...subject, ...passedInRun }
      : optional(name, 'the run ended before its turn');
  });
}

/** Ids, addresses and times differ between failures of one cause. Test frameworks print that cause last. */
function normalize(error: string): string {
  const text = error.replaceAll(/(code \d+)|[\w.-]+/g, (word, code?: string) => code ?? (/\d/.test(word) ? '#' : word));
  return text.length > messageMax ? `… ${text.slice(-messageMax)}` : text;
}

/** The message is part of the name, so that a campaign lists a rare message beside the frequent ones. */
export function excusedChecks(excused: readonly { readonly name: string; readonly error: string }[]): readonly Check[] {
  const names = [...new Set(excused.map(({ name, error }) => `${name} ${normalize(error)}`))];
  const reason =
    'this failure came during faults, and was not judged; if it is a bug, name it in the label clew.violation-pattern';
  return [
    ...names.slice(0, messagesMax).map((name) => optional(name, reason)),
    ...(names.length > messagesMax
      ? [optional('failures with other messages', 'faults excuse them; the history has them all')]
      : []),
  ];
}
