/**
 * A Byzantine node that changes its kind every few seconds. Most bugs show under only one kind, and a test is a single
 * run. At each change it starts anew from all that it has written, synced or not.
 */

import type { Env, Json, Protocol, SyncTicket, Traitor } from '../../definitions/protocol.ts';
import { applyWrite, copyOf, emptyImage, notingWrites, snapshot } from './disk-image.ts';

const turnMs = 2500;
/** No timer of a kind has this name, because theirs get a prefix. */
const turnTimer = 'turn';
const prefix = '.';

export const mixed =
  (kinds: readonly Traitor[]): Traitor =>
  (honest) =>
  (env, settings) => {
    let image = emptyImage();
    let current: Protocol<Json> | undefined;
    const waiting: Traitor[] = [];
    const timers = new Set<string>();
    const tickets = new Set<SyncTicket>();
    const { disk } = env;
    const tracked: Env<Json> = {
      ...env,
      setTimer(name, afterMs) {
        timers.add(prefix + name);
        env.setTimer(prefix + name, afterMs);
      },
      cancelTimer(name) {
        timers.delete(prefix + name);
        env.cancelTimer(prefix + name);
      },
      disk: {
        ...notingWrites(disk, (write) => applyWrite(image, write)),
        sync() {
          const ticket = disk.sync();
          tickets.add(ticket);
          return ticket;
        },
      },
    };

    function change(): void {
      for (const name of timers) env.cancelTimer(name);
      timers.clear();
      tickets.clear();
      env.setTimer(turnTimer, turnMs);
      // Each kind has its turn before any has a second one.
      if (waiting.length === 0) waiting.push(...kinds);
      const [kind] = waiting.splice(Math.floor(env.random() * waiting.length), 1);
      current = kind?.(honest)(tracked, settings);
      current?.start(snapshot(image));
    }

    return {
      start(recovered) {
        image = copyOf(recovered);
        change();
      },
      onMessage: (from, message) => current?.onMessage(from, message),
      onTimer(name) {
        if (name === turnTimer) change();
        else if (timers.delete(name)) current?.onTimer(name.slice(prefix.length));
      },
      onRequest: (id, request) => current?.onRequest(id, request),
      onSynced(ticket) {
        if (tickets.delete(ticket)) current?.onSynced(ticket);
      },
    };
  };
