import { expect, it } from 'vitest';
import { exceptions } from '../../checkers/exceptions.ts';
import type { Operation } from '../../src/history/operation.ts';

/** Each error is that of a write to a key of its own: k0, k1 and so on. */
function summaryOf(...errors: readonly string[]): string {
  const history = errors
    .flatMap((error, process) => {
      const call = { process, f: 'write', key: `k${process}`, value: 1, time: process };
      return [
        { ...call, type: 'invoke' },
        { ...call, type: 'info', error },
      ] as const;
    })
    .map((operation, index): Operation => ({ ...operation, index }));
  const checker = exceptions();
  return checker.summary(checker.check(history));
}

it.each([
  ['<RequestId>8976D476EBE4CFC7</RequestId>', '<RequestId>188672549550DD16</RequestId>'],
  ['failed, trace_id=a1x', 'failed, trace_id=zz9'],
  ['{"requestId":"q7+Yt/w="}', '{"requestId":"Hn3k"}'],
  ['no lease 694d7c3a1b2f0e04', 'no lease 694d7c3a1b2f0e9a'],
  ['lost 123e4567-e89b-12d3-a456-426614174000', 'lost c17906d7-7894-40ad-984b-078096b160ed'],
  ['no answer within 1.5 s', 'no answer within 300 ms'],
  ['/test/k0 is unwritable', '/test/k1 is unwritable'],
])('%s and %s are one kind of error', (a, b) => {
  expect(summaryOf(a, b)).toMatch(/^2 errors, all write: /);
});

it.each([
  ['status 500', 'status 503'],
  ['n1: refused', 'n2: refused'],
  ['invalid 1001', 'invalid 1002'],
  ['ERR_HTTP2_GOAWAY_SESSION', 'ERR_HTTP2_INVALID_SESSION'],
])('%s and %s are two kinds of error', (a, b) => {
  expect(summaryOf(a, b)).toMatch(/^2 errors of 2 kinds/);
});

it('an error with several lines is quoted in one', () => {
  expect(summaryOf('<Error>no quorum</Error>\r\n  <Code>7</Code>\n')).toBe(
    '1 error, write: <Error>no quorum</Error> <Code>7</Code>.',
  );
});
