/**
 * Follows a client's request through a protocol that Clew can't decode, by an id in its text. On a multiplexed
 * connection, the order of messages does not say which response belongs to which request.
 */

import type { TraceRecord } from '../../src/store/run.ts';
import { truncateText } from '../format/truncate.ts';
import { wholeText } from '../space-time/payloads.ts';
import { isHttp, type Action } from './actions.ts';

const textMax = 130;

const idsIn = (text: string): readonly string[] => (text.match(/[\w.-]{16,}/g) ?? []).filter((word) => /\d/.test(word));

/** Maps each long word that only one request of a client contains to that request. */
function requestsById(actions: readonly Action[]): ReadonlyMap<string, Action> {
  const found = actions
    .filter((action) => action.kind === 'gets' && !isHttp(action))
    .flatMap((request) => [...new Set(idsIn(request.whole))].map((id) => [id, request] as const));
  return new Map([...Map.groupBy(found, ([id]) => id).values()].flatMap((same) => (same.length === 1 ? same : [])));
}

/** Attributes the messages between nodes that have no known client to the request whose id they contain. */
export function withRelays(actions: readonly Action[], records: readonly TraceRecord[]): readonly Action[] {
  const requests = requestsById(actions);
  if (requests.size === 0) return actions;
  // Such a response is already shown beside its request.
  const answers = new Set(actions.flatMap(({ client, answer }) => (client === null ? [] : (answer?.seq ?? []))));
  const bySeq = new Map(actions.map((action) => [action.at.seq, action]));
  return records.flatMap(({ kind, node, name: other, detail = null, time: ns, origin = null }, seq): Action | [] => {
    const isCandidate = kind === 'send' && origin?.client === undefined && !answers.has(seq);
    const whole = (isCandidate ? wholeText(detail) : null) ?? '';
    const [request] = idsIn(whole).flatMap((id) => requests.get(id) ?? []);
    if (request === undefined || request.at.seq > seq) return bySeq.get(seq) ?? [];
    return { ...request, kind: 'relays', at: { seq, ns }, node, other, origin, text: whole, whole };
  });
}

/** A request among `own` that got two different responses, with a sentence about them. Null if there is none. */
export function answeredTwice(all: readonly Action[], own: readonly Action[]) {
  for (const [id, request] of requestsById(all)) {
    if (!own.includes(request)) continue;
    const related = all.filter(({ whole }) => whole.includes(id));
    const [first, second, third] = related.filter(
      ({ kind, client }) => kind === 'answers' && client === request.client,
    );
    if (first === undefined || second === undefined || third !== undefined || first.whole === second.whole) continue;
    const quoted = ({ whole }: Action): string => `“${truncateText(whole.replace(id, '…'), textMax)}”`;
    const describe = (response: Action): string => {
      // A node that passes a response on changes at most its header.
      const tail = response.whole.slice(response.whole.lastIndexOf(' '));
      const source = related.find(
        ({ kind, other, whole, at }) =>
          kind === 'relays' && other === response.node && whole.endsWith(tail) && at.seq < response.at.seq,
      );
      return `${quoted(response)} from ${source === undefined ? '' : `${source.node} through `}${response.node}`;
    };
    const sentence = `The request ${quoted(request)} of ${request.client} got two responses: first ${describe(first)}, and then ${describe(second)}.`;
    return { sentence, by: second };
  }
  return null;
}
