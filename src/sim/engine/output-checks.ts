/**
 * Checks a sample of what a protocol sends and replies. The simulator passes objects on as they are, so a Map would work
 * here and arrive empty on a real cluster.
 */

import type { CreateProtocol, Json, Response } from '../../definitions/protocol.ts';
import { messageOf } from '../../core/errors.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { nonDataIn } from '../../core/inputs/values.ts';
import { warnOnce } from '../../core/inputs/warnings.ts';
import { onceEach } from '../../core/memoize.ts';

const firstValues = 256;
/** A prime, so that a cycle of messages does not hide one kind. */
const interval = 61;

const isSampled = (count: number): boolean => count < firstValues || count % interval === 0;

/** They only warn: an error inside a handler would count as the node's crash, and would depend on the sample. */
export const outputChecksOf = onceEach((_protocol: CreateProtocol) => {
  let messages = 0;
  let responses = 0;
  return {
    message(message: Json): void {
      const found = isSampled(messages++) ? nonDataIn(message) : null;
      if (found !== null) warnOnce(`a message of env.send has to be JSON, but has ${found}`);
    },
    response(response: Response): void {
      try {
        if (isSampled(responses++)) checkInput('Response', response, { subject: 'a response of env.reply' });
      } catch (thrown) {
        warnOnce(messageOf(thrown), 'env.reply');
      }
    },
  };
});
