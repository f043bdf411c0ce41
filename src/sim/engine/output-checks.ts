/**
 * Checks a sample of what a protocol sends and replies. The simulator passes objects on as they are, so a Map would work
 * here and arrive empty on a real cluster.
 */

import type { CreateProtocol, Json, Response } from '../../definitions/protocol.ts';
import type { Doubt } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { nonDataIn } from '../../core/inputs/values.ts';
import { warnOnce } from '../../core/inputs/warnings.ts';
import { onceEach } from '../../core/memoize.ts';

const firstResponses = 256;
/** A rare kind, such as a snapshot, is the likeliest to have a Map. */
const firstOfEachKind = 8;
/** A prime, so that a cycle of messages does not hide one kind. */
const interval = 61;

/** The messages of one run. An error inside a handler would count as the node's crash, so they give a doubt. */
export class MessageCheck {
  readonly doubts: Doubt[] = [];
  readonly #counts = new Map<string, number>();

  add(kind: string, message: Json): void {
    const count = this.#counts.get(kind) ?? 0;
    this.#counts.set(kind, count + 1);
    if ((count >= firstOfEachKind && count % interval !== 0) || this.doubts.length > 0) return;
    const found = nonDataIn(message);
    if (found !== null)
      this.doubts.push({ name: 'json-messages', reason: `a message of env.send has to be JSON, but has ${found}` });
  }
}

/** It only warns: the history has the response as the checkers have judged it. */
export const responseCheckOf = onceEach((_protocol: CreateProtocol) => {
  let responses = 0;
  return (response: Response): void => {
    const count = responses++;
    if (count >= firstResponses && count % interval !== 0) return;
    try {
      checkInput('Response', response, { subject: 'a response of env.reply' });
    } catch (thrown) {
      warnOnce(messageOf(thrown), 'env.reply');
    }
  };
});
