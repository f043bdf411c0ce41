/** `clew/system`: the feed of feed/feed.ts, as a server that may compact by itself. */

import { defineSystem } from 'clew/system';
import { system as plain } from '../feed/feed.ts';

export const system = defineSystem({ ...plain, feed: { coalesces: false, crowdSize: 2, autoCompacts: true } });
