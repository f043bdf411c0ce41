/**
 * Decides in which pieces a write arrives.
 *
 * Linux cuts the byte stream into segments of one MSS, counted from the first write that finds the connection idle. The receiver
 * may read between any two of them. So a small write on an idle connection always arrives whole, and a small write behind others
 * may not. An event for every segment would be slow, so a write is cut at no more than two of its boundaries.
 */

import type { OsOptions } from '../../engine/knobs.ts';
import type { Causes } from '../causes.ts';
import type { Wire } from './retransmit.ts';

/** `TCP_INIT_CWND`: after this many segments, the sender may have to wait for an ACK. */
const initialWindowSegments = 10;
const cutsMax = 2;

export interface Piece {
  readonly bytes: Buffer;
  /** It leaves a round trip after the piece before it, so a fault can come between the two. */
  readonly awaitsAck: boolean;
}

export class Segmenter {
  readonly #os: OsOptions;
  readonly #causes: Causes;
  readonly #wire: Wire;
  /** Bytes written since the connection was last idle. */
  #burstBytes = 0;

  constructor(os: OsOptions, causes: Causes, wire: Wire) {
    this.#os = os;
    this.#causes = causes;
    this.#wire = wire;
  }

  /** Returns at least one piece. */
  split(chunk: Buffer): readonly Piece[] {
    const start = this.#wire.isIdle() ? 0 : this.#burstBytes;
    this.#burstBytes = start + chunk.length;
    const cuts = this.#drawCuts(start, chunk.length);
    if (cuts.length === 0) return [{ bytes: chunk, awaitsAck: false }];
    const windowBytes = initialWindowSegments * this.#os.segmentBytes;
    return [0, ...cuts].map((from, i) => ({
      bytes: chunk.subarray(from, cuts[i]),
      awaitsAck: from >= windowBytes && (cuts[i - 2] ?? 0) < windowBytes,
    }));
  }

  /** Ascending offsets within a write that begins at byte `start` of a burst. */
  #drawCuts(start: number, length: number): readonly number[] {
    const { segmentBytes, splitPerMille } = this.#os;
    const first = segmentBytes - (start % segmentBytes);
    const boundaries = Math.ceil((length - first) / segmentBytes);
    // A link that drops or throttles packets separates the segments of a write by itself.
    const perMille = boundaries > 0 && this.#wire.isLossy() ? 1000 : splitPerMille;
    if (!(boundaries > 0) || perMille === 0) return [];
    const causes = this.#causes;
    const cause = causes.next();
    if (causes.draw(cause, 0) * 1000 >= perMille) return [];
    const count = 1 + Math.floor(causes.draw(cause, 1) * cutsMax);
    const drawn = Array.from({ length: count }, (_, i) => Math.floor(causes.draw(cause, 2 + i) * boundaries));
    return [...new Set(drawn)].sort((a, b) => a - b).map((boundary) => first + boundary * segmentBytes);
  }
}
