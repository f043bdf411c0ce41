/** The `connection` fault: decides which connections to a machine break or hang, and at which byte. */

import type { ConnectionTrouble } from '../../../cluster/faults.ts';
import type { Causes } from '../causes.ts';

/** This many responses count as a connection's handshake: TLS, authentication, and a library's own set-up. */
const handshakeResponses = 4;

/** The server's end of an established connection. */
export interface Breakable {
  readonly remoteName: string;
  sever(how: Break['how']): void;
  /** Drops all packets of the connection, until the result is called. */
  blackhole(): () => void;
}

/** What happens to one write. */
export interface Break {
  /** This many of its bytes get through first. */
  readonly bytes: number;
  readonly how: ConnectionTrouble['how'] | 'drop' | 'blackhole';
  /** For `late` and `blackhole`: registers what to do when the fault ends. */
  onEnd(action: () => void): void;
}

function howOf({ how, isSilent, losesPackets }: ConnectionTrouble): Break['how'] {
  if (how === 'late' && losesPackets === true) return 'blackhole';
  return how === 'reset' && isSilent === true ? 'drop' : how;
}

interface Active {
  left: number;
  readonly atEnd: (() => void)[];
}

/** The connections that other machines have made to one machine, and the faults on them. */
export class ConnectionFaults {
  readonly established = new Set<Breakable>();
  readonly #causes: Causes;
  readonly #active = new Map<ConnectionTrouble, Active>();
  #hits = 0;

  constructor(causes: Causes) {
    this.#causes = causes;
  }

  /** Applies exactly these faults. Returns how many connections were hit before. */
  set(troubles: readonly ConnectionTrouble[]): number {
    const before = this.#hits;
    for (const [trouble, { atEnd }] of this.#active) {
      if (troubles.includes(trouble)) continue;
      this.#active.delete(trouble);
      for (const action of atEnd) action();
    }
    for (const trouble of troubles.filter((one) => !this.#active.has(one))) {
      const active: Active = { left: trouble.times, atEnd: [] };
      this.#active.set(trouble, active);
      if (trouble.hits !== 'open') continue;
      for (const one of [...this.established]) {
        if (one.remoteName !== (trouble.from ?? one.remoteName) || !this.#affects(trouble, active)) continue;
        if (howOf(trouble) === 'blackhole') active.atEnd.push(one.blackhole());
        else one.sever(howOf(trouble));
      }
    }
    return before;
  }

  /** `response` numbers the server's responses on this connection from 1; it is null for a request. */
  atWrite(length: number, response: number | null): Break | null {
    if (this.#active.size === 0 || length === 0) return null;
    const isHandshake = response !== null && response <= handshakeResponses;
    for (const [trouble, active] of this.#active) {
      const { hits, at = 'before' } = trouble;
      if (!(hits === 'message' || (hits === 'handshake' && isHandshake)) || !this.#affects(trouble, active)) continue;
      const bytes = at === 'before' ? 0 : at === 'after' ? length : 1 + Math.floor(this.#draw() * (length - 1));
      return { bytes, how: howOf(trouble), onEnd: (action) => active.atEnd.push(action) };
    }
    return null;
  }

  #affects({ share }: ConnectionTrouble, active: Active): boolean {
    if (active.left === 0 || this.#draw() >= share) return false;
    active.left--;
    this.#hits++;
    return true;
  }
  #draw(): number {
    return this.#causes.draw(this.#causes.next(), 0);
  }
}
