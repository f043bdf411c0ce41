/** Reads the crashes of a verdict, which may have come from any file. */

import type { ProgramFailure } from '../core/crash-output.ts';
import { fieldsOf, listOf, type Fields } from '../core/json.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import type { Crash } from '../../checkers/crashes.ts';
import { causeOfFailure, causeOfMessage } from '../core/cause.ts';

/** `Crash.program`; undefined if the crash has none. */
export function programFailureIn(crash: Fields): ProgramFailure | undefined {
  const { problem, output } = fieldsOf(crash['program']);
  if (typeof problem !== 'string') return undefined;
  const fields = fieldsOf(output);
  const [firstError, uncaught, exception, native, loggedError] = [
    'firstError',
    'uncaught',
    'exception',
    'native',
    'loggedError',
  ]
    .map((name) => fields[name])
    .map((value) => (typeof value === 'string' ? value : undefined));
  return {
    problem,
    output: {
      last: listOf(fields['last']).filter((line) => typeof line === 'string'),
      ...omitUndefined({ firstError, uncaught, exception, native, loggedError }),
      ...(fields['isStale'] === true && { isStale: true }),
    },
  };
}

/** The class of a crash, without its checker and subclass. */
export const crashKind = ({ message, program }: Pick<Crash, 'message' | 'program'>): string =>
  program === undefined ? causeOfMessage(message) : causeOfFailure(program);

/** Those of all crashes in the results of a run. */
export const programFailuresOf = (results: { readonly checkers: object } | null): readonly ProgramFailure[] =>
  listOf(fieldsOf(fieldsOf(results?.checkers as Fields)['crashes'])['crashes']).flatMap(
    (crash) => programFailureIn(fieldsOf(crash)) ?? [],
  );
