/** The calls by which the workload `feed` uses a client's `watch`. `feed-streams.ts` serves them in the client process. */

import type { FeedMessage, FeedWatch, WideFeedPosition } from '../../definitions/feed.ts';

export interface FeedCalls {
  /** Starts `copies` equal watches. A slow consumer reads from them only during a `take`. */
  'feed:subscribe'(
    options: Omit<FeedWatch<WideFeedPosition>, 'signal'> & { readonly copies: number; readonly isSlow: boolean },
  ): null;
  /** Waits for `ms`, and returns what has arrived since the last call. Copies that got the same have one entry. */
  'feed:take'(options: { readonly ms: number; readonly requestsMarker: boolean }): Promise<readonly Delivery[]>;
  /** The client's connections receive nothing for `ms`, and are then reset. Returns how many there are. */
  'feed:disconnect'(options: { readonly ms: number }): number;
}

export interface Delivery {
  readonly messages: readonly FeedMessage<WideFeedPosition>[];
  /** Why the stream has ended. */
  readonly ended?: string;
  /** It ended by throwing `Refused`. */
  readonly isRefused?: true;
}
