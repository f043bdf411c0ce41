/** The `connection` fault: decides which connections to a machine break or hang, and at which byte. */

import type { ConnectionFault } from '../../../cluster/faults.ts';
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
  readonly how: ConnectionFault['how'] | 'drop' | 'blackhole';
  /** For `late` and `blackhole`: registers what to do when the fault ends. */
  onEnd(action: () => void): void;
}

function howOf({ how, isSilent, losesPackets }: ConnectionFault): Break['how'] {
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
  readonly #active = new Map<ConnectionFault, Active>();
  #hits = 0;

  constructor(causes: Causes) {
    this.#causes = causes;
  }

  /** Applies exactly these faults. Returns how many connections were hit before. */
  set(faults: readonly ConnectionFault[]): number {
    const before = this.#hits;
    for (const [fault, { atEnd }] of this.#active) {
      if (faults.includes(fault)) continue;
      this.#active.delete(fault);
      for (const action of atEnd) action();
    }
    for (const fault of faults.filter((one) => !this.#active.has(one))) {
      const active: Active = { left: fault.times, atEnd: [] };
      this.#active.set(fault, active);
      if (fault.hits !== 'open') continue;
      for (const one of [...this.established]) {
        if (one.remoteName !== (fault.from ?? one.remoteName) || !this.#affects(fault, active)) continue;
        if (howOf(fault) === 'blackhole') active.atEnd.push(one.blackhole());
        else one.sever(howOf(fault));
      }
    }
    return before;
  }

  /** `response` numbers the server's responses on this connection from 1; it is null for a request. */
  atWrite(length: number, response: number | null): Break | null {
    if (this.#active.size === 0 || length === 0) return null;
    const isHandshake = response !== null && response <= handshakeResponses;
    for (const [fault, active] of this.#active) {
      const { hits, at = 'before' } = fault;
      if (!(hits === 'message' || (hits === 'handshake' && isHandshake)) || !this.#affects(fault, active)) continue;
      const bytes = at === 'before' ? 0 : at === 'after' ? length : 1 + Math.floor(this.#draw() * (length - 1));
      return { bytes, how: howOf(fault), onEnd: (action) => active.atEnd.push(action) };
    }
    return null;
  }

  #affects({ share }: ConnectionFault, active: Active): boolean {
    if (active.left === 0 || this.#draw() >= share) return false;
    active.left--;
    this.#hits++;
    return true;
  }
  #draw(): number {
    return this.#causes.draw(this.#causes.next(), 0);
  }
}
