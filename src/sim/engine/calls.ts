/** The client requests that a simulated node has not responded to yet. */

import type { Json, Request, RequestId, Response } from '../../definitions/protocol.ts';
import { noAnswer, type ClientCall, type NodeInput } from './events.ts';
import type { NodeWorld } from './node-world.ts';

export interface Calls {
  /** Registers a request that the process starts to handle. Returns the id that the protocol sees. */
  take(call: ClientCall, request: Request): RequestId;
  reply(request: RequestId, response: Response): void;
  /** From now on, this share of responses is lost and the connection breaks. Returns how many were lost so far. */
  loseAnswers(share: number): number;
  /** Fails a request with "connection refused", because the node is down. */
  refuse(call: ClientCall, request: Request): void;
  /** Called when the process has exited: fails the requests in progress and the queued ones in `waiting`. */
  lose(waiting: readonly NodeInput[]): void;
}

export function clientCalls(world: NodeWorld, self: string, position: number): Calls {
  const { timeline, hash, full, freeze, rng } = world;
  let open = new Map<RequestId, { readonly call: ClientCall; readonly request: Request }>();
  let next: RequestId = 1;
  const losing = { share: 0, family: rng.family('lost answer', self), drawn: 0, lost: 0 };
  const isLost = (): boolean => losing.share > 0 && rng.draw(losing.family, losing.drawn++) < losing.share;
  const note = (kind: 'request' | 'refuse', { client, sentUs }: ClientCall, request: Request): void => {
    const detail: Json = { body: { ...request }, latencyMs: (timeline.nowUs() - sentUs) / 1000 };
    world.emit(self, kind, client, detail);
  };
  const fail = (call: ClientCall, why: string, isSent: boolean): void => {
    timeline.control(call.latencyUs(), () => call.fail(noAnswer(why, isSent)));
  };

  return {
    take(call, request) {
      const number = next++;
      open.set(number, { call, request });
      hash.integer(position);
      hash.value(request);
      if (full) note('request', call, request);
      world.onRequest(self, request);
      return number;
    },
    reply(number, response) {
      const taken = open.get(number);
      if (taken === undefined) return;
      open.delete(number);
      const { call, request } = taken;
      const answer = freeze(response);
      world.answered(self, request, answer);
      if (isLost()) {
        losing.lost++;
        fail(call, 'connection lost', true);
        return;
      }
      const latencyUs = call.latencyUs();
      if (full) world.emit(self, 'reply', call.client, { body: answer, latencyMs: latencyUs / 1000 });
      timeline.control(latencyUs, () => {
        hash.integer(position);
        hash.value(answer);
        call.answer(answer);
      });
    },
    loseAnswers(share) {
      losing.share = share;
      return losing.lost;
    },
    refuse(call, request) {
      if (full) note('refuse', call, request);
      fail(call, 'connection refused', false);
    },
    lose(waiting) {
      const taken = open;
      open = new Map();
      for (const { call } of taken.values()) fail(call, 'connection lost', true);
      for (const input of waiting) if (input.kind === 'request') fail(input.call, 'connection lost', true);
    },
  };
}
