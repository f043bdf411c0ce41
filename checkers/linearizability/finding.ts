import type { Finding } from '../finding.ts';
import type { Failure } from './verdict.ts';

/** Converts the failure of one part into a `Finding`, which reports show. */
export function findingOf({
  key,
  explanation,
  brief,
  invocation,
  states,
  statesComplete,
  paths,
  shrunk,
  around,
  failedWrite,
  window,
  prefix,
  isStuck,
}: Failure): Finding {
  return {
    kind: 'not linearizable',
    reason: explanation,
    ...(brief !== undefined && { brief }),
    operation: invocation,
    ...(!prefix.smallest && isStuck === undefined && { unmet: 'some order explains all results' }),
    others: [...invocationsOf(shrunk), ...(failedWrite === undefined ? [] : [failedWrite])].filter(
      (index) => index !== invocation,
    ),
    key,
    smallest: shrunk,
    ...(states.length > 0 && {
      possible: {
        what:
          states.length === 1 && statesComplete
            ? 'The only possible state just before it'
            : 'Possible states just before it',
        values: states,
        more: statesComplete ? '' : 'and others',
      },
    }),
    orders: paths,
    ...(window && { window }),
    around,
  };
}

const invocationsOf = (part: Failure['shrunk']): readonly number[] =>
  (part?.operations ?? []).flatMap(({ type }, i) => (type === 'invoke' ? (part?.positions[i] ?? []) : []));
